<?php
// A driver for `set` with one long-lived client. DISCONNECT closes its connection after an error.
set_include_path(getenv('ORRERY_FOLDER') . '/lib/usr/share/php');
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

function perform(Predis\Client $redis, array $request): array
{
    if ($request['type'] === 'add') {
        $redis->sadd('set', [$request['element']]);
    }
    return $request['type'] === 'read' ? ['value' => array_map('intval', $redis->smembers('set'))] : [];
}

function logFormerPrimary(Predis\Client $redis): void
{
    $peer = stream_socket_get_name($redis->getConnection()->getResource(), true);
    if ($peer !== gethostbyname('primary') . ':6379') {
        error_log('READONLY from a former primary');
    }
}

$redis = new Predis\Client('tcp://primary');
while ($line = fgets(STDIN)) {
    $message = json_decode($line, true);
    $request = $message['body'];
    try {
        $reply = perform($redis, $request);
    } catch (Throwable $error) {
        $reply = ['type' => 'error', 'code' => 13, 'text' => $error->getMessage()];
        if (str_starts_with($error->getMessage(), 'READONLY')) {
            logFormerPrimary($redis);
        }
        if (getenv('DISCONNECT')) {
            $redis->disconnect();
        }
    }
    $reply += ['type' => $request['type'] . '_ok', 'in_reply_to' => $request['msg_id']];
    echo json_encode(['src' => $message['dest'], 'dest' => $message['src'], 'body' => $reply]), "\n";
}
