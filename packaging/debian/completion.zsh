#compdef postrider
eval "$(postrider completion zsh)"
_postrider "$@"
