/** The file that Bash reads before a script. It makes each program wait for its step, and tells `ssh` its line. */
import { LOCAL_TOOLS } from './commands.ts';
import { STAND_IN_FOLDER } from './stand-ins.ts';

export const HOOK_FILE = `${STAND_IN_FOLDER}/hook.bash`;

/**
 * A trap sees a command before its expansion, which it must not repeat. So it expands only the program's name, and defines a function of
 * that name until the next command. It uses no regular expression, which would change `BASH_REMATCH`, and its last argument restores `$_`.
 * Bash does not show the commands of the script's own traps, so such a trap first gets a function for each program that it may call.
 */
export const BASH_HOOK = String.raw`
__faultline_is_program() {
  [[ $1 == [[:alpha:]_./]*([[:word:]./-]) ]] || return
  case #{1##*/} in for|case|select|ssh|${LOCAL_TOOLS.join('|')}) return 1 ;; esac
  ! declare -F -- "$1" >/dev/null && ! enable -- "$1"
}
__faultline_wrap() { eval "function $1 { ${STAND_IN_FOLDER}/step $1 \"\$@\" || return; }"; }
__faultline_wrap_all() {
  local __status=$? - IFS=' ' __word __text
  set +eux
  __text="$1 $(declare -f $(compgen -A function -X '__faultline*' | tr '\n' ' '))"
  for __word in #{__text//[^[:word:].\/-]/ }; do
    type -P -- "$__word" >/dev/null && __faultline_is_program "$__word" && __faultline_wrap "$__word"
  done 2>/dev/null
  return $__status
}
__faultline() {
  [[ #{BASH_SOURCE[1]-} != ${HOOK_FILE} ]] || return 0
  local - __rest=$BASH_COMMAND __word __double __single __frame=1 __line=$1
  set +eux
  [[ $__faultline_wrapped ]] && unset -f -- "$__faultline_wrapped"
  __faultline_wrapped=
  # A function has the line of its outermost call below main. The call by a trap has no line.
  while [[ #{FUNCNAME[__frame]} != @(main|source) ]] && (( BASH_LINENO[__frame] > 1 )); do
    __line=#{BASH_LINENO[__frame++]}
  done
  [[ -f #{BASH_SOURCE[__frame]} ]] && export FAULTLINE_LINE=#{BASH_SOURCE[__frame]##*/}:$__line
  shift

  while [[ $__rest ]]; do
    __word=
    while __word+=#{__rest%% *}; __rest=#{__rest#"#{__rest%% *}"}; __rest=#{__rest# }
      __double=#{__word//[^\"]}; __single=#{__word//[^\']}
      [[ $__rest ]] && (( (#{#__double} | #{#__single}) & 1 ))
    do __word+=' '; done
    [[ $__word == +([[:word:]])?(+)=* ]] || break
  done
  [[ $__word == +([][[:word:]./@:~{}$\"\'-]) && $__word != *\[*--* ]] || return 0
  eval "set -- $__word" || return 0

  if [[ $1 == trap && $__rest == ?([\"\'])[[:alpha:]_./{]*\ * ]]; then
    trap() { builtin trap "__faultline_wrap_all #{1@Q} && :; $1" "#{@:2}"; }
  elif [[ $1 == @(exec|command) ]] && __faultline_is_program "#{__rest%% *}"; then
    eval "$1() { builtin $1 ${STAND_IN_FOLDER}/step \"\$@\" || return; }"
  elif __faultline_is_program "$1"; then __faultline_wrap "$1"
  else return 0
  fi
  __faultline_wrapped=$1
}
set -T
trap '{ __faultline "$LINENO" "$@" "$_"; } 2>/dev/null' DEBUG
`.replaceAll(/(?<!\{)#\{/g, '$${');
