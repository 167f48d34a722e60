<?php
// A driver for `set` with one long-lived connection, as a queue worker has. RECONNECT replaces it after an error.

function connect(): Redis
{
    $redis = new Redis();
    $redis->connect('redis', 6379, 2, null, 0, 2);
    return $redis;
}

function perform(Redis $redis, array $request): array
{
    if ($request['type'] === 'read') {
        return ['value' => array_map('intval', $redis->sMembers('set'))];
    }
    if ($redis->sAdd('set', $request['element']) === false) {
        throw new RuntimeException('refused');
    }
    return [];
}

while ($line = fgets(STDIN)) {
    $message = json_decode($line, true);
    $request = $message['body'];
    try {
        $reply = $request['type'] === 'init' ? [] : perform($redis ??= connect(), $request);
    } catch (Throwable $error) {
        $reply = ['type' => 'error', 'code' => 13, 'text' => $error->getMessage()];
        error_log($error->getMessage());
        if (getenv('RECONNECT')) {
            $redis = null;
        }
    }
    $reply += ['type' => $request['type'] . '_ok', 'in_reply_to' => $request['msg_id']];
    echo json_encode(['src' => $message['dest'], 'dest' => $message['src'], 'body' => $reply]), "\n";
}
