"""What follows the heal waits for a server that has outlived a fault, and is still recovering."""
from test_images import sh

# The quotes keep the text that the kill looks for out of the command line of the shell.
SERVER = sh("while :; do mkdir /tmp/up; sleep 7'77' || :; rmdir /tmp/up; sleep 8; echo RECOVERED; done",
            ready={"command": ["sh", "-c", "test -d /tmp/up"]})
KILL = {"script": [{"at": "9s", "for": "500ms", "do": "process-kill", "node": "db", "process": "sleep 777"}]}


def test_the_last_command_of_a_template_waits(lab):
    folder = "opt/antithesis/test/v1/main"
    lab.image({f"{folder}/singleton_driver_a": "#!/bin/sh\n", f"{folder}/eventually_a": "#!/bin/sh\necho JUDGED"})
    client = sh("""echo '{"antithesis_setup": {"status": "complete"}}' >$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 999""",
                templates=True)
    log = lab.run(client, SERVER, faults=KILL)
    assert log.index("RECOVERED") < log.index("JUDGED")


def test_a_test_waits_for_the_backoff_after_a_long_outage(lab):
    lab.image()
    script = """read -r start _ </proc/uptime
        wget -qO- --post-data '{"do": "pause", "node": "db", "for": "70s"}' $ORRERY_CONTROL/faults
        wget -qO- $ORRERY_CONTROL/healed; read -r end _ </proc/uptime
        sleep 30; echo WAITED $((${end%.*} - ${start%.*}))"""
    assert "WAITED 140" in lab.run(sh(script))


def test_final_reads_wait(lab):
    lab.image({"driver": r"""
        while read -r line; do
          type=${line#*'"type":"'}; type=${type%%'"'*}; id=${line##*:}; element=
          case $type in
            enqueue) element=${line#*'"element":'}; element=${element%%,*}; all=$all$element, ;;
            dequeue) element=${all%%,*}; all=${all#*,} ;;
            drain) echo JUDGED ;;
          esac
          body="\"${type}_ok\",\"element\":${element:-0},\"elements\":[${all%,}]"
          if test "$type$element" = dequeue; then body='"error","code":20'; fi
          echo "{\"body\":{\"type\":$body,\"in_reply_to\":${id%??}}}"
        done"""})
    log = lab.run(sh(". /driver", workload="queue", count=1, rate=2), SERVER, faults=KILL)
    assert log.index("RECOVERED") < log.index("JUDGED")
