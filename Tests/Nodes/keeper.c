// A set behind a binary protocol, whose log is never synced. A request is a verb and an element, in two words.
#include <fcntl.h>
#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>

enum { ADD = 1, MOST_ELEMENTS = 1000, PORT = 7000 };
// No byte of the log is a digit of an element.
static const uint32_t MASK = 0x80808080;

static void put(int file, const void *bytes, size_t count) {
  if (write(file, bytes, count) != (ssize_t)count) _exit(1);
}

static void add(int log, int client, uint32_t element) {
  uint32_t record = element ^ MASK, done = 0;
  put(log, &record, sizeof record);
  put(client, &done, sizeof done);
}

static void list(int log, int client) {
  uint32_t reply[MOST_ELEMENTS + 1];
  reply[0] = pread(log, reply + 1, sizeof reply - sizeof *reply, 0) / sizeof *reply;
  for (uint32_t place = 1; place <= reply[0]; place++) reply[place] ^= MASK;
  put(client, reply, (reply[0] + 1) * sizeof *reply);
}

int main(void) {
  int log = open("log", O_CREAT | O_RDWR | O_APPEND, 0600), listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
  sync();
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN)) return 1;
  for (int client; (client = accept(listener, 0, 0)) >= 0; close(client)) {
    uint32_t request[2];
    if (read(client, request, sizeof request) != sizeof request) continue;
    if (request[0] == ADD) add(log, client, request[1]);
    else list(log, client);
  }
}
