import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Prepares the files that the archive of a release cannot take as they are: libraries without their native code for other
 * platforms, and documents without links into the sources. The profile {@code release} runs it.
 */
@SuppressWarnings("DefaultPackage") // Java runs this file as it is.
final class ArchiveFiles {
    /** How libraries spell the parts of a platform in the names of their files. */
    private static final Map<String, String> SPELLINGS = Map.of(
            "linux", "linux",
            "macosx", "macosx|osx|mac|darwin",
            "x86_64", "x86[_-]64|x64",
            "arm64", "arm64|aarch_?64");

    private static final String ANY_SYSTEM = "linux|macosx|osx|mac|darwin|win|win32|windows|aix|sunos|[a-z]+bsd";
    private static final Pattern NATIVE = Pattern.compile("\\.(so(\\.\\d+)*|dll|dylib|jnilib|a)$|\\.dsym/");
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]+)]\\(([^):#\\s]+)(#[^)]*)?\\)");
    private static final List<String> DOCUMENTS = List.of("README.md", "CHANGELOG.md", "LICENSE", "NOTICE", "docs");

    private ArchiveFiles() {}

    /** Takes the folder of the sources, that of the libraries, the platform, and the folder to fill. */
    public static void main(String[] arguments) throws IOException {
        Path sources = Path.of(arguments[0]).toAbsolutePath().normalize();
        Path out = Path.of(arguments[3]);
        if (Files.exists(out)) {
            // Folders too, since jlink refuses one that exists.
            try (Stream<Path> all = Files.walk(out)) {
                for (Path stale : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(stale);
                }
            }
        }
        Path lib = Files.createDirectories(out.resolve("lib"));
        for (Path jar : files(Path.of(arguments[1]))) {
            copyLibrary(jar, lib.resolve(jar.getFileName()), arguments[2]);
        }
        List<Path> documents = new ArrayList<>();
        for (String name : DOCUMENTS) {
            documents.addAll(files(sources.resolve(name)));
        }
        for (Path document : documents) {
            Path copy = out.resolve(sources.relativize(document));
            Files.createDirectories(copy.getParent());
            if (document.toString().endsWith(".md")) {
                Files.writeString(copy, withoutLinksIntoSources(document, sources));
            } else {
                Files.copy(document, copy);
            }
        }
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
    }

    private static void copyLibrary(Path jar, Path copy, String platform) throws IOException {
        try (ZipFile whole = new ZipFile(jar.toFile())) {
            List<? extends ZipEntry> kept = whole.stream()
                    .filter(entry -> !isForeign(entry.getName().toLowerCase(Locale.ROOT), platform))
                    .toList();
            if (kept.size() == whole.size()) {
                Files.copy(jar, copy);
                return;
            }
            try (ZipOutputStream rest = new ZipOutputStream(Files.newOutputStream(copy))) {
                for (ZipEntry entry : kept) {
                    rest.putNextEntry(new ZipEntry(entry));
                    try (InputStream content = whole.getInputStream(entry)) {
                        content.transferTo(rest);
                    }
                }
            }
        }
    }

    private static boolean isForeign(String entry, String platform) {
        if (!NATIVE.matcher(entry).find()) {
            return false;
        }
        String[] parts = platform.split("-");
        // Netty names no system for what only Linux has.
        String name = entry.replace("_epoll_", "_linux_");
        return names(name, ANY_SYSTEM)
                && !(names(name, SPELLINGS.get(parts[0])) && names(name, SPELLINGS.get(parts[1])));
    }

    private static boolean names(String entry, String words) {
        return Pattern.compile("[/_-](" + words + ")[/_.-]").matcher(entry).find();
    }

    /** A link to a file that the archive lacks becomes its text, followed by the place of that file in the sources. */
    private static String withoutLinksIntoSources(Path document, Path sources) throws IOException {
        return LINK.matcher(Files.readString(document)).replaceAll(link -> {
            Path target = sources.relativize(document.resolveSibling(link.group(2)).normalize());
            return Matcher.quoteReplacement(
                    DOCUMENTS.contains(target.getName(0).toString())
                            ? link.group()
                            : link.group(1) + " (`" + target + "` in the sources)");
        });
    }
}
