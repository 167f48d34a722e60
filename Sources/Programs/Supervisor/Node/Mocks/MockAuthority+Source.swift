#if os(Linux)
extension MockAuthority {
  /// The Python script that creates the CA and the mocks' certificates.
  ///
  /// It signs with `openssl ca`, the only command of OpenSSL 3.0 that takes exact dates.
  static let source: String = #"""
    import select, socket, ssl, struct, sys, time
    terminator_modules = list(sys.modules.items())
    import hashlib, os, subprocess

    SETTINGS = '''
    [req]
    distinguished_name = policy
    [policy]
    commonName = supplied
    [ca]
    default_ca = signing
    [signing]
    database = index
    serial = serial
    new_certs_dir = .
    default_md = sha256
    policy = policy
    unique_subject = no
    x509_extensions = extensions
    [extensions]
    subjectKeyIdentifier = hash
    authorityKeyIdentifier = keyid
    '''
    OF_CA = "basicConstraints = critical, CA:true\nkeyUsage = critical, keyCertSign, cRLSign\n"
    OF_MOCK = '''basicConstraints = critical, CA:false
    keyUsage = critical, digitalSignature
    extendedKeyUsage = serverAuth
    subjectAltName = '''

    def read(path: str) -> bytes:
        with open(path, "rb") as file:
            return file.read()

    def write(path: str, content: bytes) -> None:
        os.makedirs(os.path.dirname(path) or ".", exist_ok=True)
        with open(path, "wb") as file:
            file.write(content)

    def openssl(*words: str) -> None:
        if subprocess.call(["openssl", *words, "-config", "settings"], env={**os.environ, "OPENSSL_CONF": "/dev/null"}):
            sys.exit(f"openssl {words[0]} has failed")

    def issue(name: str, subject: str, start: str, end: str, extensions: str, *signer: str) -> None:
        write("settings", (SETTINGS + extensions).encode())
        start, end = ("".join(filter(str.isdigit, date)) + "Z" for date in (start, end))
        openssl("req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", "/CN=" + subject, "-keyout", name + ".key", "-out", "request")
        openssl("ca", "-batch", "-notext", "-keyfile", "ca.key", *signer, "-startdate", start, "-enddate", end,
                "-in", "request", "-out", name + ".pem")

    def java_store(der: bytes) -> bytes:
        '''A JKS file with one trusted certificate, and the usual password.'''
        body = struct.pack(">4IH6sQH5sI", 0xFEEDFEED, 2, 1, 2, 6, b"orrery", 0, 5, b"X.509", len(der)) + der
        return body + hashlib.sha1("changeit".encode("utf-16-be") + b"Mighty Aphrodite" + body).digest()

    def copy_python(place: str) -> None:
        '''Copies all that a terminator loads, down to the dynamic loader, since an image may have none of it.'''
        import encodings.ascii, py_compile
        for name, module in terminator_modules + [("encodings.ascii", encodings.ascii)]:
            path = getattr(module, "__file__", None) or ""
            if path.endswith(".py") and module.__spec__ and module.__spec__.name == name:
                stem = name.replace(".", "/") + ("/__init__" if hasattr(module, "__path__") else "")
                py_compile.compile(path, f"python/{stem}.pyc", doraise=True)
        loader = []
        for path in sorted({line.split(None, 5)[-1] for line in read("/proc/self/maps").decode().splitlines()}):
            name = os.path.basename(path)
            if ".so" not in name:
                continue
            write("python/" + name, read(path))
            os.chmod("python/" + name, 0o755)
            if name.startswith("ld-"):
                loader = [f"{place}/{name}", "--library-path", place]
            # Libraries are asked for by the names of their links.
            prefix = name.split(".")[0].split("-")[0]
            for entry in os.scandir(os.path.dirname(path)):
                if entry.name.startswith(prefix) and entry.name != name and os.path.realpath(entry) == path:
                    os.symlink(name, "python/" + entry.name)
        write("python/python3", read(sys.executable))
        os.chmod("python/python3", 0o755)
        write("in-image", "\n".join(loader + [place + "/python3"]).encode())

    os.chdir("/orrery/out")
    write("index", b"")
    write("serial", b"01\n")
    issue("ca", "Orrery simulation CA", "1970-01-01T00:00:00", "2200-01-01T00:00:00", OF_CA, "-selfsign")
    write("cacerts", java_store(ssl.PEM_cert_to_DER_cert(read("ca.pem").decode())))
    for number, mock in enumerate(sys.argv[2:]):
        start, end, *names = mock.split()
        extensions = OF_MOCK + ", ".join("DNS:" + name for name in names)
        issue("mock", names[0][:64], start, end, extensions, "-cert", "ca.pem")
        write(f"mock-{number}.pem", read("mock.pem") + read("mock.key"))
    write("on-machine", os.fsencode(os.path.realpath(sys.executable)) + b"\n-I")
    if sys.argv[1]:
        copy_python(sys.argv[1])
    """#
}
#else
extension MockAuthority {
  /// An empty script, since no node runs on this operating system.
  static let source: String = ""
}
#endif
