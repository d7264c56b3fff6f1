package io.flowcut.mlflow;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;

/** Who is trusted, and who the client is, by the variables of MLflow's clients. */
final class Certificates {
    private static final String SERVER = "MLFLOW_TRACKING_SERVER_CERT_PATH";
    private static final String CLIENT = "MLFLOW_TRACKING_CLIENT_CERT_PATH";
    private static final String INSECURE = "MLFLOW_TRACKING_INSECURE_TLS";

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.+?)-----END \\1-----", Pattern.DOTALL);

    /** What stands before an RSA key of PKCS #1 in PKCS #8: version 0, and the algorithm with its empty parameters. */
    private static final byte[] RSA = Base64.getDecoder().decode("AgEAMA0GCSqGSIb3DQEBAQUA");

    private final Map<String, String> environment;

    Certificates(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Returns whether anything differs from Java's defaults.
     *
     * @param trustAll whether a Databricks profile says so
     * @throws TrackingException when a file cannot be used, or the variables contradict each other
     */
    boolean apply(OkHttpClient.Builder http, boolean trustAll) {
        String server = environment.getOrDefault(SERVER, "");
        String client = environment.getOrDefault(CLIENT, "");
        boolean insecure = insecure() || trustAll;
        if (insecure && !server.isEmpty()) {
            throw new TrackingException(INSECURE + " and " + SERVER + " are both set; allowed: one of them");
        }
        if (!insecure && server.isEmpty() && client.isEmpty()) {
            return false;
        }
        KeyManager[] keys = client.isEmpty() ? new KeyManager[0] : read(CLIENT, client, Certificates::keys);
        X509TrustManager trust = insecure ? new TrustAll() : read(SERVER, server, Certificates::trust);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            http.sslSocketFactory(context.getSocketFactory(), trust);
        } catch (GeneralSecurityException e) {
            throw new TrackingException("TLS cannot be set up: " + e.getMessage(), e);
        }
        if (insecure) {
            http.hostnameVerifier((host, session) -> true);
        }
        return true;
    }

    private boolean insecure() {
        String value = environment.getOrDefault(INSECURE, "");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw new TrackingException(INSECURE + ": " + value + " is not allowed; allowed: true, false");
        };
    }

    /** Makes something of the file that a variable names. */
    private interface Reader<T> {
        T read(String file) throws IOException, GeneralSecurityException;
    }

    private static <T> T read(String variable, String file, Reader<T> reader) {
        try {
            return reader.read(file);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new TrackingException(variable + ": " + file + " cannot be used: " + e, e);
        }
    }

    /** @param file holds the only certificates that are trusted; empty: those that Java trusts */
    private static X509TrustManager trust(String file) throws IOException, GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(file.isEmpty() ? null : store(file));
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore store(String file) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        List<Certificate> certificates = certificates(file);
        for (int i = 0; i < certificates.size(); i++) {
            store.setCertificateEntry(Integer.toString(i), certificates.get(i));
        }
        return store;
    }

    private static KeyManager[] keys(String file) throws IOException, GeneralSecurityException {
        char[] password = new char[0];
        KeyStore store = emptyStore();
        store.setKeyEntry(
                "client", privateKey(file), password, certificates(file).toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static List<Certificate> certificates(String file) throws IOException, GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file)) {
            if (block.kind().equals("CERTIFICATE")) {
                certificates.add(factory.generateCertificate(new ByteArrayInputStream(block.content())));
            }
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("no certificate in it");
        }
        return certificates;
    }

    private static PrivateKey privateKey(String file) throws IOException, GeneralSecurityException {
        for (Block block : blocks(file)) {
            if (block.kind().equals("PRIVATE KEY")) {
                return privateKey(block.content());
            }
            if (block.kind().equals("RSA PRIVATE KEY")) {
                return privateKey(element(0x30, RSA, element(0x04, block.content())));
            }
        }
        throw new GeneralSecurityException(
                "no private key in it that can be read; openssl pkcs8 -topk8 -nodes makes one");
    }

    private static PrivateKey privateKey(byte[] pkcs8) throws GeneralSecurityException {
        for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException e) {
                // A key of another algorithm: the loop asks the next one.
            }
        }
        throw new GeneralSecurityException("its private key is neither of RSA nor of an elliptic curve");
    }

    /** An element of DER, whose length takes two bytes, as that of any RSA key. */
    private static byte[] element(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        ByteBuffer element =
                ByteBuffer.allocate(4 + length).put((byte) tag).put((byte) 0x82).putShort((short) length);
        for (byte[] content : contents) {
            element.put(content);
        }
        return element.array();
    }

    private record Block(String kind, byte[] content) {}

    private static List<Block> blocks(String file) throws IOException {
        Matcher found = PEM.matcher(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1));
        List<Block> blocks = new ArrayList<>();
        while (found.find()) {
            blocks.add(new Block(found.group(1), Base64.getMimeDecoder().decode(found.group(2))));
        }
        return blocks;
    }

    /** For servers whose certificate nobody vouches for, where the user asks for it. */
    private static final class TrustAll implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
