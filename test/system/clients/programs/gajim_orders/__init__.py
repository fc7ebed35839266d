# Gajim takes the first class that it finds here.
from .plugin import Orders
