import ProtocolKit
public import SystemKit
public import Text

extension StorageConfiguration {
  /// What scenarios can set; an engine ignores the options of the other.
  public static let options: [ConfigurationOption<StorageConfiguration>] = [
    .choice("engine", \.kind),
    .flag("verify_wal_tail", \.verifiesLogTail),
    .integer("write_buffer_size", \.writeBufferSize, in: 1...1 << 26),
    .integer("block_size", \.blockSize, in: 1...1 << 20),
    .integer("bloom_bits_per_key", \.bloomBitsPerKey, in: 0...64),
    .choice("compaction_style", \.compactionStyle),
    .integer("level0_file_num_compaction_trigger", \.level0Trigger, in: 2...1_000),
    .integer("num_levels", \.levelCount, in: 2...7),
    .integer("max_bytes_for_level_base", \.levelBase, in: 1...1 << 28),
    .integer("max_bytes_for_level_multiplier", \.levelMultiplier, in: 2...20),
    .integer("target_file_size_base", \.targetFileSize, in: 1...1 << 26),
    .integer("max_size_amplification_percent", \.sizeAmplificationPercent, in: 0...10_000),
    .integer("max_manifest_file_size", \.manifestSize, in: 1...1 << 26),
    .integer("page_size", \.pageSize, in: 128...65_536),
    .integer("shared_buffers", \.bufferCount, in: 1...65_536),
    .integer("max_wal_size", \.checkpointDistance, in: 1...1 << 26),
    .flag("full_page_writes", \.writesFullPages),
    .flag("innodb_doublewrite", \.hasDoublewrite),
  ]

  /// Reads an object of a scenario, such as `{ engine: "btree", page_size: 2048 }`.
  public init(_ value: StrictValue) throws(ScenarioError) {
    self = try value.object { (section) throws(ScenarioError) in
      var configuration = StorageConfiguration()
      try section.read(Self.options, into: &configuration)
      return configuration
    }
  }
}
