# The ordinary words of etcd, Kubernetes and Linux. They stay in a log even if a withheld setting has them too.
vocabulary='@VOCABULARY@'

# This call comes last, so that a truncated copy of the script does nothing.
main "$@"
