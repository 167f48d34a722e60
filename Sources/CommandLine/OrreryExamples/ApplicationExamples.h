// The entries for the applications and the tutorial of `examples/servers` in the table of OrreryExamples.c.
  {"servers/app/README.md", (const unsigned char[]){
#embed "../../../examples/servers/app/README.md" suffix(,)
  0}},
  {"servers/app/app.py", (const unsigned char[]){
#embed "../../../examples/servers/app/app.py" suffix(,)
  0}},
  {"servers/app/payments.py", (const unsigned char[]){
#embed "../../../examples/servers/app/payments.py" suffix(,)
  0}},
  {"servers/app/production.json5", (const unsigned char[]){
#embed "../../../examples/servers/app/production.json5" suffix(,)
  0}},
  {"servers/app/setup.sh", (const unsigned char[]){
#embed "../../../examples/servers/app/setup.sh" suffix(,)
  0}},
  {"servers/app/start-postgres.sh", (const unsigned char[]){
#embed "../../../examples/servers/app/start-postgres.sh" suffix(,)
  0}},
  {"servers/app/test_app.py", (const unsigned char[]){
#embed "../../../examples/servers/app/test_app.py" suffix(,)
  0}},
  {"servers/app/test_provider.py", (const unsigned char[]){
#embed "../../../examples/servers/app/test_provider.py" suffix(,)
  0}},
  {"servers/celery/README.md", (const unsigned char[]){
#embed "../../../examples/servers/celery/README.md" suffix(,)
  0}},
  {"servers/celery/driver.py", (const unsigned char[]){
#embed "../../../examples/servers/celery/driver.py" suffix(,)
  0}},
  {"servers/celery/lost-job.json5", (const unsigned char[]){
#embed "../../../examples/servers/celery/lost-job.json5" suffix(,)
  0}},
  {"servers/celery/outbox.py", (const unsigned char[]){
#embed "../../../examples/servers/celery/outbox.py" suffix(,)
  0}},
  {"servers/celery/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/celery/swarm.json5" suffix(,)
  0}},
  {"servers/celery/tasks.py", (const unsigned char[]){
#embed "../../../examples/servers/celery/tasks.py" suffix(,)
  0}},
  {"servers/pipeline/README.md", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/README.md" suffix(,)
  0}},
  {"servers/pipeline/application.py", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/application.py" suffix(,)
  0}},
  {"servers/pipeline/consumer.py", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/consumer.py" suffix(,)
  0}},
  {"servers/pipeline/dual-writes.json5", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/dual-writes.json5" suffix(,)
  0}},
  {"servers/pipeline/failover.json5", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/failover.json5" suffix(,)
  0}},
  {"servers/pipeline/setup.sh", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/setup.sh" suffix(,)
  0}},
  {"servers/pipeline/start-postgres.sh", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/start-postgres.sh" suffix(,)
  0}},
  {"servers/pipeline/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/pipeline/swarm.json5" suffix(,)
  0}},
  {"servers/tutorial/README.md", (const unsigned char[]){
#embed "../../../examples/servers/tutorial/README.md" suffix(,)
  0}},
  {"servers/tutorial/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/tutorial/swarm.json5" suffix(,)
  0}},
  {"servers/tutorial/driver.py", (const unsigned char[]){
#embed "../../../examples/servers/tutorial/driver.py" suffix(,)
  0}},
  {"servers/tutorial/power-loss.json5", (const unsigned char[]){
#embed "../../../examples/servers/tutorial/power-loss.json5" suffix(,)
  0}},
  {"servers/tutorial/server.py", (const unsigned char[]){
#embed "../../../examples/servers/tutorial/server.py" suffix(,)
  0}},
