//go:build !linux

package labrpc

import (
	"io"
	"os"
)

func standardInput() io.Reader { return os.Stdin }

// WriteAll writes to a file.
func WriteAll(file *os.File, data []byte) error {
	_, err := file.Write(data)
	return err
}
