# What the jobs of .ci/run install. All but Debian's packages and node_modules goes into the folder $tools.

# Installs each named group once in a run, and tells the tests where it is. Jobs that run side by side take turns.
need() {
  local group
  for group in "$@"; do
    [ -e "$tools/$group.installed" ] || (
      flock 9
      [ -e "$tools/$group.installed" ] || "install_$group" 9>&-
      touch "$tools/$group.installed"
    ) 9>"$tools/lock"
  done
  [ ! -e "$tools/env" ] || source "$tools/env"
}

# Sets a variable for the tests.
provide() { printf 'export %s=%q\n' "$1" "$2" >>"$tools/env"; }

update_lists() { [ -e "$tools/updated" ] || { apt-get update -qq; touch "$tools/updated"; }; }

debian() (
  update_lists
  # Debian starts a server that it installs, unless this file forbids it. The tests start their own.
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then
    install -m 755 <(printf '#!/bin/sh\nexit 101\n') $policy
    trap 'rm $policy' EXIT
  fi
  # Nothing here has to outlive a power failure, so dpkg need not wait for the disk. Nobody reads translations either.
  apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-unsafe-io \
    -o 'Dpkg::Options::=--path-exclude=/usr/share/locale/*' "$@" >/dev/null
)

# Installs from Debian's backports, which are on the mirror that the machine has Debian itself from.
backports() {
  update_lists
  local mirror
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Codename: bookworm' | sed -n 1p)
  if [ -z "$(apt-get indextargets 'Codename: bookworm-backports')" ]; then
    echo "deb $mirror bookworm-backports main" >/etc/apt/sources.list.d/backports.list
    apt-get update -qq
  fi
  debian -t bookworm-backports "$@"
}

# Installs Python's packages into a folder, which the variable $1 then names.
python_packages() {
  python3 -m pip install --quiet --root-user-action ignore --target "$tools/$1" "${@:2}"
  provide "$1" "$tools/$1"
}

# Copies the libraries of the Maven project $2 into a folder, which the variable $1 then names.
jars() {
  MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" mvn -q -B -f "$2/pom.xml" -DoutputDirectory="$tools/$1" \
    "${@:3}" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
  provide "$1" "$tools/$1"
}

npm_programs() {
  npm install --silent --no-audit --no-fund --prefix "$tools" "$@"
  provide PATH "$PATH:$tools/node_modules/.bin"
}

# Unpacks the path $3 of the npm package $2 into the folder $1, without the package's dependencies.
npm_files() (
  mkdir "$tools/$1"
  cd "$tools/$1"
  tar -xzf "$(npm pack --silent "$2")" --strip-components=1 "package/$3"
)

install_dependencies() { npm ci; }

install_spin() { debian spin tcc libc6-dev; }
install_peers() { backports prosody lua-unbound ejabberd libnss-wrapper; }
install_browser() { debian chromium-headless-shell; }
install_attw() { npm_programs @arethetypeswrong/cli@0.18.6; }
install_desktop() { debian gajim gajim-omemo dino-im xvfb dbus; }
install_proxies() { debian nginx haproxy fail2ban; }

# What a server is run with, and tools that lay out and cut a network.
install_services() {
  debian postgresql pgbouncer libnss-wrapper nats-server slapd coturn nftables iproute2 git busybox curl
}

install_clients() {
  debian python3-slixmpp python3-aiohttp libxml2 profanity tmux go-sendxmpp sendxmpp
  debian libgloox-dev libqxmpp-dev pkg-config
  python_packages WAYSTATE_PYTHON_PACKAGES xmpppy==0.7.4
  # Debian's slixmpp loses what it had sent when it resumes a session.
  python_packages WAYSTATE_SLIXMPP slixmpp==1.18.0
  jars WAYSTATE_SMACK test/system/clients/programs/smack
  # Converse.js has 40 MB, and so is no dependency of this project.
  npm_files converse converse.js@14.0.0 dist
  provide WAYSTATE_CONVERSE "$tools/converse/dist"
}

install_gateways() {
  debian biboumi ngircd libmagic1
  python3 -m venv "$tools/slidge"
  "$tools/slidge/bin/python" -m pip install --quiet --root-user-action ignore slidge==0.5.3 slixmpp==1.18.0
  provide WAYSTATE_SLIDGE "$tools/slidge/bin/python"
}

# What the examples in Python and Java use.
install_examples() {
  python_packages WAYSTATE_PYTHON_PACKAGES pyjwt==2.16.0 standardwebhooks==1.4.2
  # The two goals only fetch the example's plugins.
  jars WAYSTATE_JVM docs/examples/jvm -Dout="$tools/target" compiler:help exec:help
}

# Deno, Bun and Cloudflare's workerd.
install_runtimes() { npm_programs deno@2.9.11 bun@1.5.0 workerd@1.20270101.1; }
