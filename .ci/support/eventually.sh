# eventually COMMAND...: repeats the command until it succeeds. The limit of two minutes only ends what hangs.
eventually() {
  local deadline=$((SECONDS + 120))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.05
  done
}
