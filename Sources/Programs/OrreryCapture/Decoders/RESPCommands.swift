/// What the commands of Redis do; reads and writes are those that Redis flags as `readonly` and `write`.
///
/// Commands of administration and of modules are missing, and so have an unknown effect.
enum RESPCommands {
  /// The meaning of each command without its options.
  static let meanings: [String: RequestMeaning] = RequestMeaning.table([
    (
      .upkeep,
      "PING HELLO AUTH CLIENT COMMAND INFO REPLCONF ROLE QUIT SELECT ASKING WATCH UNWATCH "
        + "UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE"
    ),
    (.begin, "MULTI"), (.commit, "EXEC"), (.rollback, "DISCARD"),
    (
      RequestMeaning(.reads),
      """
      BITCOUNT BITFIELD_RO BITPOS DBSIZE DUMP EVAL_RO EVALSHA_RO EXISTS EXPIRETIME FCALL_RO GEODIST \
      GEOHASH GEOPOS GEORADIUS_RO GEORADIUSBYMEMBER_RO GEOSEARCH GET GETBIT GETRANGE HEXISTS \
      HEXPIRETIME HGET HGETALL HKEYS HLEN HMGET HPEXPIRETIME HPTTL HRANDFIELD HSCAN HSTRLEN HTTL HVALS \
      KEYS LCS LINDEX LLEN LPOS LRANGE MGET PEXPIRETIME PFCOUNT PTTL RANDOMKEY SCAN SCARD SDIFF SINTER \
      SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SORT_RO SRANDMEMBER SSCAN STRLEN SUBSTR SUNION TTL TYPE \
      XINFO XLEN XPENDING XRANGE XREAD XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE \
      ZRANDMEMBER ZRANGE ZRANGEBYLEX ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE \
      ZREVRANK ZSCAN ZSCORE ZUNION
      """
    ),
    (RequestMeaning(.subscribes), "SUBSCRIBE PSUBSCRIBE SSUBSCRIBE"),
    (
      RequestMeaning(.overwrites),
      """
      DEL EXPIRE EXPIREAT FLUSHALL FLUSHDB GEOADD GEOSEARCHSTORE GETEX HDEL HEXPIRE HEXPIREAT HMSET \
      HPERSIST HPEXPIRE HPEXPIREAT HSET LREM LSET LTRIM MSET PERSIST PEXPIRE PEXPIREAT PFADD PFMERGE \
      PSETEX SADD SDIFFSTORE SET SETBIT SETEX SETRANGE SINTERSTORE SREM SUNIONSTORE UNLINK XACK XCLAIM \
      XDEL XSETID XTRIM ZADD ZDIFFSTORE ZINTERSTORE ZRANGESTORE ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK \
      ZREMRANGEBYSCORE ZUNIONSTORE
      """
    ),
    (
      RequestMeaning(.writesOnce),
      "COPY GETSET HSETNX MOVE MSETNX RENAME RENAMENX RESTORE SETNX SMOVE"
    ),
    (RequestMeaning(.mayAccumulate), "BITFIELD BITOP EVAL EVALSHA FCALL"),
    (
      RequestMeaning(.takes),
      "BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN GETDEL LMOVE LMPOP LPOP RPOP "
        + "RPOPLPUSH SPOP XAUTOCLAIM XREADGROUP ZMPOP ZPOPMAX ZPOPMIN"
    ),
    (
      RequestMeaning(.accumulates),
      "APPEND DECR DECRBY HINCRBY HINCRBYFLOAT INCR INCRBY INCRBYFLOAT LINSERT LPUSH LPUSHX PUBLISH "
        + "RPUSH RPUSHX SPUBLISH XADD ZINCRBY"
    ),
  ])

  /// How many words of a command can matter to its meaning.
  static let mostWords: Int = 8
  /// The options of `ZADD`, which stand between its key and its first score.
  private static let optionsOfZADD: [String] = "NX XX GT LT CH INCR".entries

  /// Takes the first words of a command, in capitals.
  static func meaning(of words: [String]) -> RequestMeaning {
    switch words.first {
    // The options follow the key and the value.
    case "SET" where words.dropFirst(3).contains { $0 == "NX" || $0 == "GET" }:
      RequestMeaning(.writesOnce)
    case "ZADD" where words.dropFirst(2).prefix(while: optionsOfZADD.contains).contains("INCR"):
      RequestMeaning(.accumulates)
    case let name: name.flatMap { meanings[$0] } ?? .unknown
    }
  }
}
