#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles `setxattr` and the other calls on extended attributes.
///
/// The simulated disk keeps the attributes of its files; ACLs and the attributes of other files are real.
struct ExtendedAttributeCalls: ServerCallHandler {
  private enum Namespace: String, CaseIterable {
    case user = "user.", trusted = "trusted.", security = "security.", system = "system."

    init?(of name: [UInt8]) {
      guard let found = Self.allCases.first(where: { name.starts(with: $0.rawValue.utf8) }) else {
        return nil
      }
      self = found
    }
  }

  private typealias Target = (file: DataFile, status: stat)

  /// `XATTR_CREATE` and `XATTR_REPLACE`.
  private static let (create, replace): (Int32, Int32) = (1, 2)
  /// `XATTR_NAME_MAX`, and `XATTR_SIZE_MAX`, which here also bounds all attributes of a file together.
  private static let (longestName, mostBytes): (Int, Int) = (255, 65_536)

  let call: CallContext

  private var credentials: Credentials { UserCalls(call).credentials }

  func set(_ name: Pointer<UInt8>, of path: Location, to buffer: IOVector, flags: Int32)
    -> Treatment
  {
    guard flags & ~(Self.create | Self.replace) == 0 else { return .failure(EINVAL) }
    guard (0...Self.mostBytes).contains(buffer.length) else { return .failure(E2BIG) }
    return change(name, of: path) { file, name in
      guard let value: [UInt8] = thread.read(buffer.length, at: buffer.base) else { return EFAULT }
      var all: [DataFile.ExtendedAttribute] = file.extended
      if let index = all.firstIndex(where: { $0.name == name }) {
        guard flags & Self.create == 0 else { return EEXIST }
        all[index].value = value
      } else {
        guard flags & Self.replace == 0 else { return ENODATA }
        all.append((name, value))
      }
      let sizes: [Int] = all.map { $0.name.count + 1 + $0.value.count }
      guard sizes.reduce(0, +) <= Self.mostBytes else { return ENOSPC }
      file.extended = all
      return 0
    }
  }

  func remove(_ name: Pointer<UInt8>, of path: Location) -> Treatment {
    change(name, of: path) { file, name in
      guard let index = file.extended.firstIndex(where: { $0.name == name }) else { return ENODATA }
      file.extended.remove(at: index)
      return 0
    }
  }

  func get(_ name: Pointer<UInt8>, of path: Location, into buffer: IOVector) -> Treatment {
    path.decide { _ in
      .failure(EOPNOTSUPP)
    } otherwise: {
      guard let target = target(at: path), let name = thread.text(at: name),
        Namespace(of: name) != .system
      else { return .execute }
      if let error = error(in: name) { return .failure(error) }
      guard let found = target.file.extended.first(where: { $0.name == name }), isVisible(name)
      else {
        return .failure(ENODATA)
      }
      return fill(buffer, with: found.value)
    }
  }

  func list(of path: Location, into buffer: IOVector) -> Treatment {
    path.decide { _ in
      .answer(0)
    } otherwise: {
      guard let target = target(at: path) else { return .execute }
      let real: [[UInt8]] =
        path.resolved.flatMap(host.diskEntry).map {
          ExtendedAttributes(at: $0.disk.real($0.name)).names
        } ?? []
      let own: [[UInt8]] = target.file.extended.map(\.name).filter(isVisible)
      let names: [[UInt8]] = real.filter { Namespace(of: $0) == .system } + own
      return fill(buffer, with: names.flatMap { $0 + [0] })
    }
  }

  /// Handles a call that sets or removes an extended attribute.
  ///
  /// For a file on the simulated disk, `work` gets the file and the attribute's name, makes the change, and returns an
  /// errno or zero.
  private func change(
    _ name: Pointer<UInt8>, of path: Location, by work: (DataFile, [UInt8]) -> Int32
  ) -> Treatment {
    path.decide { _ in
      .failure(EOPNOTSUPP)
    } otherwise: {
      guard let name = thread.text(at: name) else { return .execute }
      let namespace: Namespace? = Namespace(of: name)
      // An ACL changes the mode.
      let part: String = namespace == .system ? "mode" : "attribute \(FileName.text(of: name))"
      return AttributeCalls(call).changing(part, of: path) {
        if let target = target(at: path), namespace != .system {
          return .failure(
            error(in: name) ?? error(changing: namespace, of: target.status)
              ?? work(target.file, name))
        }
        guard namespace == .trusted || namespace == .security else { return .execute }
        return SandboxDenial(needing: .administer).watch(
          .execute, of: call, as: "root's xattrs outside of the disk")
      }
    }
  }

  /// The file on the simulated disk that a path or descriptor names; nil for a missing file or one elsewhere, which is
  /// left to the real kernel.
  private func target(at path: Location) -> Target? {
    if path.text == "" {
      guard path.isDescriptor, let handle = path.handle, handle.flags & Linux.pathOnly == 0 else {
        return nil
      }
    }
    guard let status = path.file?.status, let file = host.file(status) else { return nil }
    return (file, status)
  }

  private func error(in name: [UInt8]) -> Int32? {
    guard (1...Self.longestName).contains(name.count) else { return ERANGE }
    guard let namespace = Namespace(of: name) else { return EOPNOTSUPP }
    return name.count == namespace.rawValue.utf8.count ? EINVAL : nil
  }

  private func error(changing namespace: Namespace?, of status: stat) -> Int32? {
    guard namespace == .user else { return credentials.can(.administer) ? nil : EPERM }
    guard status.isRegular || status.isDirectory else { return EPERM }
    return status.st_mode & S_IWUSR != 0 || credentials.can(.overrideModes) ? nil : EACCES
  }

  private func isVisible(_ name: [UInt8]) -> Bool {
    Namespace(of: name) != .trusted || credentials.can(.administer)
  }

  /// Answers with bytes in the program's buffer, or only with their count if the buffer's length is zero.
  private func fill(_ buffer: IOVector, with bytes: [UInt8]) -> Treatment {
    guard buffer.length != 0 else { return .answer(bytes.count) }
    guard bytes.count <= UInt(bitPattern: buffer.length) else { return .failure(ERANGE) }
    return thread.write(all: bytes, to: buffer.base) ? .answer(bytes.count) : .failure(EFAULT)
  }
}
#endif
