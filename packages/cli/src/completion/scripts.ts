/** Shell completion scripts. None of them evaluates text that the user typed or a broker returned. */
const bash = `# bash completion for samsa: source this script, or save it as ~/.local/share/bash-completion/completions/samsa
_samsa() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do
    case "$line" in
      :file) compopt -o default 2>/dev/null ;;
      :folder) compopt -o dirnames 2>/dev/null ;;
      *) printf -v line %q "$line"; COMPREPLY+=("$line") ;;
    esac
  done < <("$1" __complete bash "$COMP_WORDBREAKS" "\${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
}
complete -F _samsa samsa
`

const zsh = `#compdef samsa
# zsh completion for samsa: source this script, or save it as _samsa in a directory on $fpath.
_samsa() {
  local -a lines candidates
  local line
  lines=("\${(@f)$("\${words[1]}" __complete zsh "\${(@Q)words[2,CURRENT]}" 2>/dev/null)}")
  case "\${lines[1]}" in
    :file) _files; return ;;
    :folder) _files -/; return ;;
  esac
  for line in "\${lines[@]}"; do
    [[ -n "$line" ]] && candidates+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
  done
  _describe samsa candidates
}
if [[ "\${funcstack[1]}" == _samsa ]]; then
  _samsa "$@"
else
  (( \${+functions[compdef]} )) || { autoload -Uz compinit && compinit }
  compdef _samsa samsa
fi
`

const fish = `# fish completion for samsa: source this script, or save it as ~/.config/fish/completions/samsa.fish
function __samsa_complete
  set -l current (commandline -ct)
  set -l before (commandline -opc)
  set -l lines (command $before[1] __complete fish $before[2..] "$current" 2>/dev/null)
  switch "$lines[1]"
    case :file
      __fish_complete_path "$current"
    case :folder
      __fish_complete_directories "$current" ''
    case '*'
      printf '%s\\n' $lines
  end
end
complete -c samsa -f -a '(__samsa_complete)'
`

export const completionScripts: Readonly<Record<'bash' | 'zsh' | 'fish', string>> = {
  bash,
  zsh,
  fish,
}
