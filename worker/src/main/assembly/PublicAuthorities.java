/** Writes a trust store with the certificates of a folder. Usage: {@code java PublicAuthorities.java FOLDER STORE}. */
void main(String[] arguments) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
        for (Path file : files.sorted().toList()) {
            try (InputStream in = Files.newInputStream(file)) {
                store.setCertificateEntry(
                        file.getFileName().toString(),
                        CertificateFactory.getInstance("X.509").generateCertificate(in));
            }
        }
    }
    try (OutputStream out = Files.newOutputStream(Path.of(arguments[1]))) {
        store.store(out, "changeit".toCharArray());
    }
}
