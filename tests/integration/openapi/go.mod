// Calls both HTTP APIs through generated clients. build.sh adds the packages node and registry.
module client

go 1.27

require gopkg.in/validator.v2 v2.0.1
