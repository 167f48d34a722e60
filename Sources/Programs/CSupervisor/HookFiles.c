#include "CSupervisor.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char entry[] = {
#embed "../OrreryRuntimeHooks/python/entry.py"
};
static const unsigned char starts[] = {
#embed "../OrreryRuntimeHooks/python/starts.py"
};
static const unsigned char sites[] = {
#embed "../OrreryRuntimeHooks/python/sites.py"
};
static const unsigned char order[] = {
#embed "../OrreryRuntimeHooks/python/order.py"
};
static const unsigned char records[] = {
#embed "../OrreryRuntimeHooks/python/records.py"
};
static const unsigned char laps[] = {
#embed "../OrreryRuntimeHooks/python/laps.py"
};
static const unsigned char tracebacks[] = {
#embed "../OrreryRuntimeHooks/python/tracebacks.py"
};
static const unsigned char agent[] = {
#embed "../OrreryRuntimeHooks/agent.jar"
};
static const unsigned char compiler[] = {
#embed "../OrreryRuntimeHooks/python/compiler.py" suffix(, 0)
};

const char *orrery_compiler_script(void) { return (const char *)compiler; }

// The folder is on Python's path at first, where a `.txt` hides no module of the user's.
static const struct orrery_hook_file files[] = {
  {"sitecustomize.py", entry, sizeof entry}, {"threading.py", entry, sizeof entry},
  {"starts.txt", starts, sizeof starts},     {"sites.txt", sites, sizeof sites},
  {"order.txt", order, sizeof order},        {"agent.jar", agent, sizeof agent},
  {"records.txt", records, sizeof records},  {"laps.txt", laps, sizeof laps},
  {"tracebacks.txt", tracebacks, sizeof tracebacks},
};

const struct orrery_hook_file *orrery_hook_files(long *count) {
  *count = sizeof files / sizeof *files;
  return files;
}
