"""Reads a JSON list of XML documents, and prints what Expat and libxml2 make of each: a list of events, or an error."""
import ctypes
import json
import sys
from xml.parsers import expat

libxml2 = ctypes.CDLL('libxml2.so.2')
libxml2.xmlReaderForMemory.restype = ctypes.c_void_p
for part in ('LocalName', 'NamespaceUri', 'Value'):
    getattr(libxml2, f'xmlTextReaderConst{part}').restype = ctypes.c_char_p
# Predefined entities are replaced, and what libxml2 only remarks on is not printed.
OPTIONS = 2 | 32 | 64


def add_text(events, text):
    if events[-1][0] == 'text':
        events[-1][1] += text
    else:
        events.append(['text', text])


def with_expat(data, separator):
    events = []
    parser = expat.ParserCreate(namespace_separator=separator)
    name = lambda full: full.split(separator) if separator in full else ['', full]
    parser.StartElementHandler = lambda tag, attrs: events.append(
        ['start', *name(tag), [[*name(key), value] for key, value in attrs.items()]])
    parser.EndElementHandler = lambda tag: events.append(['end'])
    parser.CharacterDataHandler = lambda text: add_text(events, text)
    try:
        parser.Parse(data, True)
    except expat.ExpatError as error:
        return str(error)
    return events


def with_libxml2(data):
    events = []
    reader = ctypes.c_void_p(libxml2.xmlReaderForMemory(data, len(data), None, None, OPTIONS))
    ask = lambda what: getattr(libxml2, f'xmlTextReader{what}')(reader)
    text = lambda what: (ask(f'Const{what}') or b'').decode()
    while (status := ask('Read')) == 1:
        kind = ask('NodeType')
        if kind == 1:
            is_empty = ask('IsEmptyElement')
            events.append(['start', text('NamespaceUri'), text('LocalName'), []])
            while ask('MoveToNextAttribute') == 1:
                if not ask('IsNamespaceDecl'):
                    events[-1][3].append([text('NamespaceUri'), text('LocalName'), text('Value')])
            if is_empty:
                events.append(['end'])
        elif kind == 15:
            events.append(['end'])
        else:
            add_text(events, text('Value'))
    libxml2.xmlFreeTextReader(reader)
    return events if status == 0 else 'not well-formed'


# The separators are those of ElementTree and slixmpp, of xml.sax, and of ejabberd.
json.dump([
    {'libxml2': with_libxml2(data), **{f'Expat with {each!r}': with_expat(data, each) for each in '} \n'}}
    for data in (document.encode() for document in json.load(sys.stdin.buffer))
], sys.stdout)
