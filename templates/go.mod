// Keeps the Go files in this folder out of `go test ./...` in a project that has Faultline in its node_modules.
module faultline/templates
