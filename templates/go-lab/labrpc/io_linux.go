package labrpc

import (
	"io"
	"log"
	"os"
	"syscall"
	"unsafe"
)

// An ordinary system call wakes the Go runtime's monitor thread, and a blocking one also starts a switch to another
// thread. In lockstep, that triples the cost of a run, so messages and the persister use raw system calls.

type rawReader struct{ connection syscall.RawConn }

func standardInput() io.Reader {
	if err := syscall.SetNonblock(0, true); err != nil {
		log.Fatal(err)
	}
	// A new File is needed, because os.Stdin was created while the descriptor was blocking.
	connection, err := os.NewFile(0, "stdin").SyscallConn()
	if err != nil {
		log.Fatal(err)
	}
	return rawReader{connection}
}

func (r rawReader) Read(data []byte) (count int, err error) {
	var errno syscall.Errno
	err = r.connection.Read(func(fd uintptr) bool {
		count, errno = rawCall(syscall.SYS_READ, fd, data)
		return errno != syscall.EAGAIN
	})
	switch {
	case err != nil:
		return 0, err
	case errno != 0:
		return 0, errno
	case count == 0:
		return 0, io.EOF
	}
	return count, nil
}

// WriteAll writes to a file that does not block for long.
func WriteAll(file *os.File, data []byte) error {
	for len(data) > 0 {
		count, errno := rawCall(syscall.SYS_WRITE, file.Fd(), data)
		if errno != 0 {
			return errno
		}
		data = data[count:]
	}
	return nil
}

func rawCall(number, fd uintptr, data []byte) (int, syscall.Errno) {
	for {
		count, _, errno := syscall.RawSyscall(number, fd, uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)))
		if errno != syscall.EINTR {
			return int(count), errno
		}
	}
}
