package tester

import (
	"log"
	"time"
)

// The course draws annotations in a timeline. Here they go to the node's log.

func Annotate(tag, desp, details string) { log.Printf("%s: %s: %s", tag, desp, details) }

func AnnotatePoint(tag, desp, details string)                         { Annotate(tag, desp, details) }
func AnnotatePointColor(tag, desp, details, _ string)                 { Annotate(tag, desp, details) }
func AnnotateInterval(tag string, _ int64, desp, details string)      { Annotate(tag, desp, details) }
func AnnotateIntervalColor(tag string, _ int64, desp, more, _ string) { Annotate(tag, desp, more) }
func AnnotateContinuous(tag, desp, details string)                    { Annotate(tag, desp, details) }
func AnnotateContinuousColor(tag, desp, details, _ string)            { Annotate(tag, desp, details) }
func AnnotateContinuousEnd(string)                                    {}
func AnnotateInfo(desp, details string)                               { Annotate("info", desp, details) }
func AnnotateInfoInterval(_ int64, desp, details string)              { Annotate("info", desp, details) }
func PostAnnotatorInfoInterval(_ int64, desp, details string)         { Annotate("info", desp, details) }
func AnnotateCheckerBegin(string)                                     {}
func AnnotateCheckerSuccess(desp, details string)                     { Annotate("success", desp, details) }
func AnnotateCheckerNeutral(desp, details string)                     { Annotate("check", desp, details) }
func AnnotateCheckerFailure(desp, details string)                     { Annotate("failure", desp, details) }
func AnnotateCheckerFailureBeforeExit(desp, details string)           { Annotate("failure", desp, details) }
func GetAnnotateTimestamp() int64                                     { return time.Now().UnixNano() }
func GetAnnotatorTimestamp() int64                                    { return time.Now().UnixNano() }
