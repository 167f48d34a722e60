#!/bin/sh
set -eu
python3 "$ORRERY_FOLDER/service.py" &
exec keepalived --dont-fork --log-console --no-syslog --use-file "$ORRERY_FOLDER/keepalived.conf"
