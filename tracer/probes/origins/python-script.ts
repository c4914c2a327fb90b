/** The `sitecustomize` module that keeps the origin of each Python thread where the tracer can read it. */
import { NOTE_PREFIX } from './note.ts';

export const PYTHON_SCRIPT = String.raw`
import array, atexit, contextvars, functools, json, os, sys, threading

BUFFER_BYTES = 4096
LIBRARIES = (os.path.dirname(os.__file__) + "/", os.path.dirname(__file__) + "/", "<")
# The objects that carry work to another thread, by file: the method that hands one over, and the one that runs it.
CARRIERS = {"/concurrent/futures/thread.py": ("__init__", "run"), "/threading.py": ("start", "run")}
# A place is a function, a file, a line and whether it is inherited. Tasks and callbacks of asyncio copy this variable.
task_place = contextvars.ContextVar("place", default=None)
buffers = []


class State(threading.local):
    def __init__(self):
        self.place = None
        # The tracer may read a buffer while its thread ends, so none is freed.
        buffer = array.array("B", bytes(BUFFER_BYTES))
        buffers.append(buffer)
        self.view = memoryview(buffer)
        os.access("${NOTE_PREFIX}" + json.dumps({"buffer": buffer.buffer_info()[0]}), os.F_OK)


@functools.lru_cache(None)
def encode(place):
    fields = zip(("function", "file", "line", "isInherited"), place or ())
    text = json.dumps({name: value for name, value in fields if value}) if place else ""
    return text.encode()[: BUFFER_BYTES - 1] + b"\0"


def move_to(place):
    state.place = place
    text = encode(place)
    state.view[: len(text)] = text


@functools.lru_cache(None)
def role_of(file, function):
    if not file.startswith(LIBRARIES):
        is_installed = "-packages/" in file or (not file.endswith(".py") and "/bin/" in file)
        return None if is_installed else "own"
    if file.endswith("/asyncio/events.py") and function == "_run":
        return "callback"
    for suffix, functions in CARRIERS.items():
        if file.endswith(suffix) and function in functions:
            return "hand over" if function == functions[0] else "take over"


def on_call(frame, event, argument):
    code = frame.f_code
    role = role_of(code.co_filename, code.co_name)
    if role is None:
        return None
    caller = state.place
    if role == "hand over":
        frame.f_locals["self"]._faultline_place = caller
        return None

    def on_event(frame, event, argument):
        if event == "return":
            move_to(caller)
        elif role == "own" and frame.f_lineno:
            name = None if code.co_name.startswith("<") else code.co_name
            move_to((name, code.co_filename, frame.f_lineno, False))
            task_place.set(state.place)
        return on_event

    if role != "own":
        work = frame.f_locals["self"]
        place = work._context.get(task_place) if role == "callback" else getattr(work, "_faultline_place", caller)
        move_to(place and place[:3] + (True,))
    return on_event(frame, event, argument)


def load_hidden_module():
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = this


load_hidden_module()
state = State()
os.register_at_fork(after_in_child=state.__init__)
threading.settrace(on_call)
sys.settrace(on_call)
# The interpreter clears this module's variables while other code still runs.
atexit.register(sys.settrace, None)
`;
