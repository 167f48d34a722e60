"""Where the real kernel puts its own mappings does not show in a program's."""
import json
import re
import resource

# The program's last line on stderr is quoted in the finding.
PROGRAM = """
import sys
loader = next(line for line in open("/proc/self/maps") if "/ld-linux" in line).split("-")[0]
sys.exit(f"loader {loader} object {id(object()):x}")
"""


def test_a_shift_of_the_native_layout_moves_no_object(lab):
    lab.write("node.py", PROGRAM)
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "summary": "A node prints addresses.", "phases": {"chaos": "1s", "quiet": "6s"},
        "clients": {"workload": "echo", "count": 1, "rate": 1},
        "system": {"protocol": "maelstrom", "roles": {"server": 1},
                   "options": {"command": ["/usr/bin/python3", "-S", "node.py"]}}}))
    limits, seen = resource.getrlimit(resource.RLIMIT_STACK), []
    try:
        # A Maelstrom node inherits this limit. Above 127 MiB it lowers all mappings, as a larger [vvar] does.
        for size in [127 << 20, (127 << 20) + 8192]:
            resource.setrlimit(resource.RLIMIT_STACK, (size, limits[1]))
            text = lab.orrery("run s.json5 --allow-scenario --no-story", 1)
            seen.append(re.findall(r"loader (\w+) object (\w+)", text)[0])
    finally:
        resource.setrlimit(resource.RLIMIT_STACK, limits)
    loaders, objects = zip(*seen)
    assert loaders[0] != loaders[1] and objects[0] == objects[1]
