package io.flowcut.mlflow;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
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
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Who is trusted, and who the client is, by the variables of MLflow's clients. */
final class Certificates {
    private static final String SERVER = "MLFLOW_TRACKING_SERVER_CERT_PATH";
    private static final String CLIENT = "MLFLOW_TRACKING_CLIENT_CERT_PATH";
    private static final String INSECURE = "MLFLOW_TRACKING_INSECURE_TLS";

    private static final AlgorithmIdentifier RSA =
            new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);

    private final Map<String, String> environment;

    Certificates(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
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
        } catch (IOException | GeneralSecurityException | IllegalArgumentException | DecoderException e) {
            throw new TrackingException(variable + ": " + file + " cannot be used: " + e, e);
        }
    }

    /** @param file holds the only certificates that are trusted; empty: those that Java trusts */
    private static X509TrustManager trust(String file) throws IOException, GeneralSecurityException {
        KeyStore trusted = null;
        if (!file.isEmpty()) {
            trusted = emptyStore();
            for (Certificate certificate : certificates(file)) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return (X509TrustManager) factory.getTrustManagers()[0];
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
        for (PemObject block : blocks(file)) {
            if (block.getType().equals("CERTIFICATE")) {
                certificates.add(factory.generateCertificate(new ByteArrayInputStream(block.getContent())));
            }
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("no certificate in it");
        }
        return certificates;
    }

    private static PrivateKey privateKey(String file) throws IOException, GeneralSecurityException {
        for (PemObject block : blocks(file)) {
            if (block.getType().equals("PRIVATE KEY")) {
                return privateKey(PrivateKeyInfo.getInstance(block.getContent()));
            }
            // Headers say how a key of PKCS #1 is encrypted.
            if (block.getType().equals("RSA PRIVATE KEY") && block.getHeaders().isEmpty()) {
                return privateKey(new PrivateKeyInfo(RSA, block.getContent()));
            }
        }
        throw new GeneralSecurityException(
                "no private key in it that can be read; openssl pkcs8 -topk8 -nodes makes one");
    }

    private static PrivateKey privateKey(PrivateKeyInfo key) throws IOException, GeneralSecurityException {
        ASN1ObjectIdentifier algorithm = key.getPrivateKeyAlgorithm().getAlgorithm();
        // Java knows the other algorithms by their identifiers.
        return KeyFactory.getInstance(algorithm.equals(X9ObjectIdentifiers.id_ecPublicKey) ? "EC" : algorithm.getId())
                .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
    }

    private static List<PemObject> blocks(String file) throws IOException {
        // Files that were joined, indented or passed through a variable do not have each boundary on a line of its own.
        String text = Files.readString(Path.of(file), StandardCharsets.ISO_8859_1)
                .replaceAll("-----(BEGIN|END) [A-Z0-9 ]+-----", "\n$0\n");
        List<PemObject> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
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
