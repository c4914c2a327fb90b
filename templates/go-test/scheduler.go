// `faultline go-test` adds this file to package runtime and calls it from a few patched functions
// (harness/run/go/wasm/runtime-patches.ts).
//
// It replaces the clock and the order in which goroutines run. A goroutine that becomes runnable starts after a short
// random latency, and then runs in zero time until it blocks; one such run is a step. Time and random choices depend
// on the seed and on the steps, and not on the work done within a step, so adding a print does not change a schedule.

package runtime

import _ "unsafe" // for go:linkname

// Durations are in nanoseconds.
const (
	faultlineEpoch      = 1700000000e9
	faultlineMinStep    = 1e3
	faultlineMaxLatency = 100e3
	// faultlineMaxStall is the latency of a preempted goroutine, and of one wakeup in faultlineStallOdds.
	faultlineMaxStall  = 2e6
	faultlineStallOdds = 512
	// faultlineMaxPolls is how often a goroutine can read shared state in one step before it is preempted.
	faultlineMaxPolls = 2000
	faultlineMinHeap  = 16 << 20
	// faultlineStackSize is the initial size of a goroutine's stack, in bytes.
	faultlineStackSize = 8 << 10
)

//go:wasmimport faultline seed
func faultlineSeed() uint64

// faultlineThrottles returns 1 if the start of goroutines is to be delayed under load.
//
//go:wasmimport faultline throttles
func faultlineThrottles() uint32

// faultlineReportStep returns what the host wants: 0 to run the next goroutine, 1 its stack, 2 new random numbers from
// now on, or 3 the stacks of all goroutines.
//
//go:wasmimport faultline step
func faultlineReportStep(now float64) uint32

// Random numbers

// faultlineStream is a SplitMix64 generator.
type faultlineStream uint64

//go:nosplit
func (s *faultlineStream) next() uint64 {
	if *s == 0 {
		*s = faultlineStream(faultlineSeed())
	}
	*s += 0x9e3779b97f4a7c15
	z := uint64(*s)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// Formatting a value can consume the runtime's random numbers, so faultlineRuntimeStream restarts at every step, and
// the scheduler and math/rand have their own streams.
var faultlineScheduleStream, faultlineProgramStream, faultlineRuntimeStream faultlineStream

//go:linkname faultlineProgramRand
func faultlineProgramRand() uint64 { return faultlineProgramStream.next() }

func faultlineBelow(n uint32) uint32 { return uint32(faultlineScheduleStream.next() % uint64(n)) }

// Clock

var (
	faultlineNow int64 = 1
	// faultlineWallOffset is added to the wall clock, and is less than faultlineMinStep.
	faultlineWallOffset int64
	faultlineWallStart  int64
	// faultlineClockSites counts this step's calls of time.Now by call site.
	faultlineClockSites     [16]struct{ pc, calls uintptr }
	faultlineClockSiteCount int
)

func faultlineWalltime() (int64, int32) {
	now := faultlineWallStart + faultlineNow + faultlineWallOffset
	return now / 1e9, int32(now % 1e9)
}

// faultlineBeforeNow makes repeated calls from one call site return different times, because programs use the time as
// an ID or a seed. Calls from other sites, such as a logger, have no effect on the result.
//
//go:linkname faultlineBeforeNow time.faultlineBeforeNow
func faultlineBeforeNow() {
	faultlinePoll()
	var pc [1]uintptr
	callers(2, pc[:])
	i := 0
	for i < faultlineClockSiteCount && faultlineClockSites[i].pc != pc[0] {
		i++
	}
	if i == len(faultlineClockSites) {
		i--
	} else if i == faultlineClockSiteCount {
		faultlineClockSiteCount++
		faultlineClockSites[i].pc, faultlineClockSites[i].calls = pc[0], 0
	}
	faultlineWallOffset = int64(faultlineClockSites[i].calls % faultlineMinStep)
	faultlineClockSites[i].calls++
}

// Preemption

var (
	faultlinePolls     int
	faultlinePreempted bool
)

// faultlinePoll is called wherever a busy loop can observe another goroutine or the clock.
func faultlinePoll() { faultlinePollUpTo(faultlineMaxPolls + 100) }

// faultlineBeforeLock has a lower limit, so that a loop is preempted while it does not hold its mutex.
//
//go:linkname faultlineBeforeLock sync.faultlineBeforeLock
func faultlineBeforeLock() { faultlinePollUpTo(faultlineMaxPolls) }

//go:linkname faultlineBeforeLoad sync/atomic.faultlineBeforeLoad
func faultlineBeforeLoad() { faultlinePoll() }

func faultlinePollUpTo(limit int) {
	faultlinePolls++
	if faultlinePolls > limit && getg().m.locks == 0 {
		faultlinePreempted = true
		Gosched()
	}
}

// Throttling
//
// Because work takes no virtual time, clients that call as fast as they can would do far more in a virtual second than
// a real machine does. Every RPC starts goroutines, so a leaky bucket of starts slows RPCs down by a few milliseconds.
// It does not delay wakeups, which would slow down applying a long log.

const (
	faultlineStartInterval = 2e6
	faultlineMaxThrottle   = 12e6
	// faultlineThrottleRamp is the ratio of the bucket's backlog to the latency that it causes.
	faultlineThrottleRamp = 50
)

var (
	// faultlineStarting is set while a go statement runs.
	faultlineStarting bool
	// faultlineDrained is the time at which the bucket will be empty.
	faultlineDrained int64
)

func faultlineThrottle() uint32 {
	if faultlineThrottles() == 0 {
		return 0
	}
	backlog := min(max(faultlineDrained-faultlineNow, 0), faultlineMaxThrottle*faultlineThrottleRamp)
	faultlineDrained = faultlineNow + backlog + faultlineStartInterval
	return uint32(backlog / faultlineThrottleRamp)
}

// Run queue

type faultlineEntry struct {
	due int64
	g   guintptr
}

var (
	// faultlineQueue is a binary heap. It is static, because the scheduler cannot allocate.
	faultlineQueue    [1 << 17]faultlineEntry
	faultlineQueued   int
	faultlineReleased guintptr
	faultlineLastStep int64
)

// faultlineEnqueue returns false if gp belongs on the runtime's own run queue.
func faultlineEnqueue(gp *g) bool {
	if gp == faultlineReleased.ptr() {
		faultlineReleased = 0
		return false
	}
	if faultlineQueued == len(faultlineQueue) || isSystemGoroutine(gp, false) {
		faultlineStarting = false
		return false
	}
	latency := uint32(faultlineMaxLatency)
	if faultlinePreempted || faultlineBelow(faultlineStallOdds) == 0 {
		latency = faultlineMaxStall
	}
	if faultlineStarting {
		latency += faultlineThrottle()
	}
	faultlinePreempted, faultlineStarting = false, false
	entry := faultlineEntry{due: faultlineNow + int64(faultlineBelow(latency))}
	entry.g.set(gp)
	i := faultlineQueued
	faultlineQueued++
	for ; i > 0 && faultlineQueue[(i-1)/2].due > entry.due; i = (i - 1) / 2 {
		faultlineQueue[i] = faultlineQueue[(i-1)/2]
	}
	faultlineQueue[i] = entry
	return true
}

func faultlineDequeue() faultlineEntry {
	first := faultlineQueue[0]
	faultlineQueued--
	last := faultlineQueue[faultlineQueued]
	i := 0
	for child := 1; child < faultlineQueued; child = 2*i + 1 {
		if child+1 < faultlineQueued && faultlineQueue[child+1].due < faultlineQueue[child].due {
			child++
		}
		if faultlineQueue[child].due >= last.due {
			break
		}
		faultlineQueue[i] = faultlineQueue[child]
		i = child
	}
	faultlineQueue[i] = last
	return first
}

// faultlineIdle is called when the runtime has nothing to run. nextTimer is 0 if no timer is set. It returns false if
// nothing will ever run again, which the runtime then reports as a deadlock.
func faultlineIdle(nextTimer int64) bool {
	switch {
	case faultlineCollector != 0 && gcController.heapLive.Load() > faultlineHeapGoal:
		collector := faultlineCollector.ptr()
		faultlineCollector = 0
		ready(collector, 0, true)
	case faultlineQueued > 0 && (nextTimer == 0 || faultlineQueue[0].due < nextTimer):
		faultlineStartStep(faultlineDequeue())
	case nextTimer != 0:
		faultlineNow = max(faultlineNow, nextTimer)
	default:
		return false
	}
	return true
}

func faultlineStartStep(entry faultlineEntry) {
	faultlineNow = max(faultlineNow, entry.due, faultlineLastStep+faultlineMinStep)
	faultlineLastStep = faultlineNow
	faultlinePolls, faultlineClockSiteCount, faultlineWallOffset = 0, 0, 0
	faultlineRuntimeStream = faultlineStream(faultlineScheduleStream.next())
	if faultlineWallStart == 0 {
		faultlineWallStart = faultlineEpoch + int64(faultlineScheduleStream.next()%(365*86400e9))
	}
	switch faultlineReportStep(float64(faultlineNow)) {
	case 1:
		print("\nfaultline: this goroutine did not block again after it resumed here:\n")
		traceback(^uintptr(0), ^uintptr(0), 0, entry.g.ptr())
		exit(2)
	case 2:
		faultlineScheduleStream, faultlineProgramStream = 0, 0
		faultlineRuntimeStream = faultlineStream(faultlineScheduleStream.next())
	case 3:
		print("\nfaultline: the goroutines, starting with the one that runs next:\n")
		goroutineheader(entry.g.ptr())
		traceback(^uintptr(0), ^uintptr(0), 0, entry.g.ptr())
		tracebackothers(entry.g.ptr())
		exit(2)
	}
	faultlineReleased = entry.g
	runqput(getg().m.p.ptr(), entry.g.ptr(), true)
}

// Garbage collection

// The host sets GOGC=off, and collections run between steps instead, where they cannot affect the schedule.
var (
	// faultlineCollector is set while the collecting goroutine is parked.
	faultlineCollector guintptr
	faultlineHeapGoal  uint64 = faultlineMinHeap
)

func init() {
	startingStackSize = faultlineStackSize
	go faultlineCollect()
}

func faultlineCollect() {
	for {
		faultlineCollector.set(getg())
		faultlinePark()
		GC()
		faultlineHeapGoal = faultlineMinHeap + 2*gcController.heapMarked
	}
}

func faultlinePark() { gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1) }
