# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# For scripts that fetch from the Debian mirror of this machine, and leave the settings of its apt as they are.

this_release() {
    (. /etc/os-release && echo "$VERSION_CODENAME")
}

# debian_source <deb or deb-src> <suite>: prints a line for a list of sources.
debian_source() {
    local ask=(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages') mirror
    mirror=$("${ask[@]}" 'Label: Debian' | head -n 1)
    # Without an "apt-get update" so far, apt does not know whose repository it is.
    [ -n "$mirror" ] || mirror=$("${ask[@]}" "Release: $(this_release)" 'Component: main' | head -n 1)
    if [ -z "$mirror" ]; then
        echo "apt has no Debian repository: 'apt-get indextargets' lists none" >&2
        return 1
    fi
    echo "$1 [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $2 main"
}

# use_own_apt <folder> <deb or deb-src> <suite>: reads the lists of that suite, and sets own_apt to the options with which
# apt uses them.
use_own_apt() {
    mkdir -p "$1/lists/partial" "$1/cache/archives/partial"
    debian_source "$2" "$3" >"$1/sources.list"
    own_apt=(
        -q -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=/dev/null
        -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null
        -o "Dir::State::Lists=$1/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$1/cache"
        -o Acquire::Languages=none -o Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false -o Acquire::Retries=3
    )
    [ "$(id -u)" -eq 0 ] && own_apt+=(-o APT::Sandbox::User=root)
    apt-get "${own_apt[@]}" update
}
