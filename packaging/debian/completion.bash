# shellcheck shell=bash
eval "$(postrider completion bash)"
