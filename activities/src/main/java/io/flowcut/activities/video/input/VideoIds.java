package io.flowcut.activities.video.input;

import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.Membership;
import io.flowcut.workflows.video.VideoSource;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives videos ids that are safe as folder names and unique in their dataset. A video is called by its name. Videos that share a name are
 * all called by their paths, as in {@code day2_cam}, and by a hash where those agree too: the order of the videos never counts. A video
 * that an output folder has seen keeps the id that it got there, whatever is added or removed around it.
 */
public final class VideoIds {
    /** What a video id may look like. */
    public static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");
    /** Leaves room for endings within the 255 bytes of a file name. */
    static final int MAX_LENGTH = 128;

    private static final int LONGEST_NAME = MAX_LENGTH - 8;
    private static final int HASH_DIGITS = 7;
    private static final Pattern MARKS = Pattern.compile("\\p{M}+");
    private static final Pattern FORBIDDEN = Pattern.compile("[^A-Za-z0-9._-]");
    private static final Pattern LEADING = Pattern.compile("^[^A-Za-z0-9]+");

    /**
     * @param name of its file without the ending, or of its folder; the id where the user chose one
     * @param depth how many names at the end of its URI lie below the input that it was found in; 1 for an input itself
     * @param chosen whether the name is an id that the user chose
     * @param choice empty where it has no settings of its own
     * @param prompts the URI of labels of its own
     */
    record Candidate(
            String name,
            String uri,
            int depth,
            boolean chosen,
            Optional<ArtifactRef> frameList,
            Optional<VideoSource.Choice> choice,
            Optional<String> prompts,
            Membership membership) {
        Candidate withId(String id) {
            return new Candidate(id, uri, depth, /* chosen= */ true, frameList, choice, prompts, membership);
        }

        /** @param input the folder that it was found in or below, or the video itself */
        static Candidate at(Location video, String name, Location input) {
            List<String> names = video.names();
            List<String> above = input.names();
            boolean below = names.size() > above.size()
                    && names.subList(0, above.size()).equals(above);
            int depth = below ? names.size() - above.size() : 1;
            return new Candidate(
                    name,
                    video.uri(),
                    depth,
                    /* chosen= */ false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Membership.DEFAULT);
        }
    }

    private final List<Candidate> videos;
    private final KnownVideos known;
    private final @Nullable String[] ids;
    private final Set<String> taken = new HashSet<>();

    /** No two ids that the user chose may be equal. */
    VideoIds(List<Candidate> videos, KnownVideos known) {
        this.videos = videos;
        this.known = known;
        ids = new String[videos.size()];
    }

    /** The ids of the videos, in their order. */
    List<String> assign() {
        give(video -> Optional.of(video.name()).filter(name -> video.chosen() && !namesAnother(video)));
        known.published().ifPresent(this::giveRecognised);
        give(video -> known.id(video.uri()));
        known.published().ifPresent(output -> number(video -> output.isSuccessor(video.uri())));
        Predicate<Candidate> ownsName = alone(video -> safe(video.name()));
        Predicate<Candidate> ownsFileName = alone(video -> video.uri().replaceFirst(".*/(?=.)", ""));
        ListMultimap<List<String>, String> absent = known.absent(taken);
        // Cameras reuse file names: one alone tells a moved video only from others that give the same id, such as
        // clip.mov and clip.mp4.
        give(video -> movedTo(absent, video, ownsFileName.test(video) && !ownsName.test(video) ? 1 : 2));
        Function<Candidate, Optional<String>> ownName =
                video -> Optional.of(safe(video.name())).filter(name -> ownsName.test(video));
        // What lies directly in an input is known by its name alone, and takes the place of an absent video of that
        // name.
        give(video -> ownName.apply(video).filter(name -> isAtTheTop(video)));
        taken.addAll(known.ids());
        give(ownName);
        // A video that is named twice has the same path and hash both times.
        Set<String> named = new HashSet<>();
        for (int i = 0; i < ids.length; i++) {
            if (!named.add(videos.get(i).uri()) && ids[i] == null) {
                ids[i] = numbered(videos.get(i));
            }
        }
        give(video -> Optional.of(path(video)));
        give(video -> Optional.of(path(video) + "-" + hash(String.join("/", below(video)))));
        give(video -> Optional.of(path(video) + "-" + hash(video.uri())));
        List<String> all = new ArrayList<>(ids.length);
        for (int i = 0; i < ids.length; i++) {
            String id = ids[i];
            all.add(id == null ? numbered(videos.get(i)) : id);
        }
        return all;
    }

    /** Whether a list gives a video the id of another one, which a job that appends must keep. */
    private boolean namesAnother(Candidate video) {
        return known.collection()
                .filter(collection -> collection.isAnother(video.name(), video.uri()))
                .isPresent();
    }

    /** The videos of an output keep their ids wherever they are. A video whose listed id belongs to another one has that id with a number. */
    private void giveRecognised(KnownVideos.Published output) {
        give(video -> output.idsAt(video.uri()).stream()
                .filter(id -> !taken.contains(id) && known.mayTake(id, video))
                .filter(id -> video.chosen() ? id.startsWith(safe(video.name()) + "-") : !isOfAClip(id, video, output))
                .findFirst());
        number(Candidate::chosen);
    }

    private static boolean isOfAClip(String id, Candidate video, KnownVideos.Published output) {
        FootageConfig view = output.viewsAt(video.uri()).get(id);
        return view != null && ClipIds.isNamedAfterItsRange(id, view);
    }

    /** Gives those of some videos that have no id yet their name with a number. */
    private void number(Predicate<Candidate> wanted) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == null && wanted.test(videos.get(i))) {
                ids[i] = numbered(videos.get(i));
            }
        }
    }

    /**
     * The id of the one absent video whose path ends most like that of a new one.
     *
     * @param least how many names at the end must agree; all that lie below the input must, too
     */
    private static Optional<String> movedTo(ListMultimap<List<String>, String> absent, Candidate video, int least) {
        List<String> names = KnownVideos.names(video.uri());
        for (int first = 0; first <= names.size() - Math.max(video.depth(), least); first++) {
            List<String> alike = absent.get(names.subList(first, names.size()));
            if (!alike.isEmpty()) {
                return alike.size() == 1 ? Optional.of(alike.get(0)) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Tells the videos that share something with no other one. */
    private Predicate<Candidate> alone(Function<Candidate, String> trait) {
        Map<String, String> owners = new HashMap<>();
        videos.forEach(
                video -> owners.merge(trait.apply(video), video.uri(), (one, other) -> one.equals(other) ? one : ""));
        return video -> video.uri().equals(owners.get(trait.apply(video)));
    }

    /** Gives each video that has no id yet the one that it wants, unless that is taken or another video wants it too. */
    private void give(Function<Candidate, Optional<String>> wanted) {
        Map<String, Integer> first = new HashMap<>();
        Set<String> contested = new HashSet<>();
        for (int i = 0; i < ids.length; i++) {
            Candidate video = videos.get(i);
            Optional<String> id = ids[i] == null ? wanted.apply(video) : Optional.empty();
            id = id.filter(one -> !taken.contains(one)
                    && ((video.chosen() && one.equals(video.name())) || known.mayTake(one, video)));
            Integer other = id.isEmpty() ? null : first.putIfAbsent(id.get(), i);
            if (other != null && !videos.get(other).uri().equals(video.uri())) {
                contested.add(id.orElseThrow());
            }
        }
        first.forEach((id, video) -> {
            if (!contested.contains(id) && taken.add(id)) {
                ids[video] = id;
            }
        });
    }

    private String numbered(Candidate video) {
        int number = 2;
        while (!known.mayTake(safe(video.name()) + "-" + number, video)
                || !taken.add(safe(video.name()) + "-" + number)) {
            number++;
        }
        return safe(video.name()) + "-" + number;
    }

    private static List<String> below(Candidate video) {
        List<String> names = KnownVideos.names(video.uri());
        return names.subList(Math.max(0, names.size() - video.depth()), names.size());
    }

    /** The folders between the input and the video, then its name. Where there are none, the folder that it lies in. */
    private static String path(Candidate video) {
        List<String> names = KnownVideos.names(video.uri());
        int own = FolderScan.named(names);
        int first = Math.min(names.size() - video.depth(), own - 1);
        return safe(String.join("_", names.subList(Math.max(0, first), Math.max(0, own))) + "_" + video.name());
    }

    private static boolean isAtTheTop(Candidate video) {
        List<String> names = KnownVideos.names(video.uri());
        return FolderScan.named(names) <= names.size() - video.depth();
    }

    private static String hash(String text) {
        return Sha256.of(text).substring(0, HASH_DIGITS);
    }

    /** Accents are dropped, and other characters become underscores. */
    public static String safe(String name) {
        String plain =
                MARKS.matcher(Normalizer.normalize(name, Normalizer.Form.NFKD)).replaceAll("");
        String safe = LEADING.matcher(FORBIDDEN.matcher(plain).replaceAll("_")).replaceFirst("");
        return safe.isEmpty() ? "video" : safe.substring(0, Math.min(safe.length(), LONGEST_NAME));
    }
}
