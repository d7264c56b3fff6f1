package io.flowcut.activities.base.natives;

import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * FlowCut's folder for models, scratch data and unpacked native libraries. Java and its libraries ignore {@code HOME}: they take the
 * home folder from the user's account, and call it {@code ?} where there is none.
 */
public final class UserCache {
    private static final String ACCOUNT_HOME = System.getProperty("user.home");
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private static @Nullable Path folder;

    private UserCache() {}

    /**
     * The folder {@code flowcut} in the first of these that can be written: {@code XDG_CACHE_HOME}, {@code .cache} in {@code HOME}, and
     * {@code .cache} in the account's home folder. Otherwise it is a private folder among the temporary files.
     *
     * @throws FlowCutException of type Config when there is none
     */
    public static synchronized Path folder() {
        if (folder == null) {
            folder = find(System.getenv(), ACCOUNT_HOME, Path.of(System.getProperty("java.io.tmpdir")));
        }
        return folder;
    }

    /** The folder in the account's home, where earlier releases kept models whatever the variables said. */
    public static Path ofAccount() {
        return Path.of(ACCOUNT_HOME, ".cache", "flowcut");
    }

    /** Makes JavaCPP, DJL with its tokenizers, and JNA unpack their libraries here, unless they were given other folders. */
    public static void holdLibraries() {
        if (System.getProperty("org.bytedeco.javacpp.cacheDir") == null) {
            offer("org.bytedeco.javacpp.cachedir", "javacpp");
        }
        if (System.getenv("DJL_CACHE_DIR") == null) {
            offer("DJL_CACHE_DIR", "djl");
        }
        offer("jna.tmpdir", "jna");
    }

    private static void offer(String property, String name) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, folder().resolve(name).toString());
        }
    }

    /**
     * Gives {@code HOME} to the libraries that read their settings in the home folder, where the account has none. It holds for the
     * process, so it is not for an application of others.
     */
    public static void replaceMissingHome() {
        if (absolute(ACCOUNT_HOME).filter(Files::isDirectory).isEmpty()) {
            Path home = absolute(System.getenv("HOME")).orElseGet(UserCache::folder);
            System.setProperty("user.home", home.toString());
        }
    }

    static Path find(Map<String, String> environment, String accountHome, Path temporary) {
        String xdg = environment.getOrDefault("XDG_CACHE_HOME", "");
        Optional<Path> chosen =
                xdg.isBlank() ? Optional.empty() : Optional.of(Path.of(xdg).toAbsolutePath());
        Stream<Path> inHomes = Stream.of(absolute(environment.get("HOME")), absolute(accountHome))
                .flatMap(Optional::stream)
                .map(home -> home.resolve(".cache"));
        return Stream.concat(chosen.stream(), inHomes)
                .map(cache -> cache.resolve("flowcut"))
                .filter(UserCache::canBeWritten)
                .findFirst()
                .orElseGet(() -> privateFolder(temporary));
    }

    private static Optional<Path> absolute(@Nullable String path) {
        return Optional.ofNullable(path).map(Path::of).filter(Path::isAbsolute);
    }

    private static boolean canBeWritten(Path wanted) {
        Path existing = wanted;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing != null && Files.isDirectory(existing) && Files.isWritable(existing);
    }

    /** Libraries are loaded from it, so one that somebody else has made or may write is refused. */
    private static Path privateFolder(Path temporary) {
        try {
            // Java knows no user id without an account.
            Path probe = Files.createTempFile(temporary, "flowcut", null);
            UserPrincipal user = Files.getOwner(probe);
            Files.delete(probe);
            Path own = temporary.toAbsolutePath().resolve("flowcut-cache-" + user.getName());
            Files.createDirectories(own, PosixFilePermissions.asFileAttribute(PRIVATE));
            PosixFileAttributes found = Files.readAttributes(own, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!found.owner().equals(user) || !found.permissions().equals(PRIVATE)) {
                throw new IOException(own + " is not private");
            }
            return own;
        } catch (IOException e) {
            throw FlowCutException.config(
                    "no folder for the cache can be written (" + e.getMessage() + "); set HOME or XDG_CACHE_HOME", e);
        }
    }
}
