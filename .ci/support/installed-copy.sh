# Sourced by the steps that run the package on another runtime.

# Unpacks the package into the project at $1, with copies of its dependencies.
install_copy() {
  mkdir -p "$1/node_modules/faultline"
  tar xzf "$1/$(npm pack --silent --ignore-scripts --pack-destination "$1")" -C "$1/node_modules/faultline" --strip-components 1
  npm ls --omit=dev --omit=peer --all --parseable | sed -n "s|^$PWD/||p" | xargs cp -r --parents -t "$1"
}

failures=0
# expect TITLE EXIT-CODE PATTERN COMMAND... keeps the command's output in the file `output`.
expect() {
  # Under Wine, Node.js can use files as its standard streams, but no pipes of Linux.
  : >input && "${@:4}" >output 2>&1 <input
  if [ $? = "$2" ] && grep -Eq -- "$3" output; then echo "ok: $1"; else
    echo "FAILED: $1" && tail -40 output
    failures=$((failures + 1))
  fi
}

# Writes the README's store, which has a bug.
write_store() { sed -n '/^```ts store.ts/,/^```$/{/^```/!p}' "$1/README.md" "$1/docs/guides/javascript.md" | sed '/^});$/q' >store.ts; }
