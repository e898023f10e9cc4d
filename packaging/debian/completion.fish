postrider completion fish | source
