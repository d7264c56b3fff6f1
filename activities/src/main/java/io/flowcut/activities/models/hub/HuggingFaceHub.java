package io.flowcut.activities.models.hub;

import io.flowcut.activities.models.hub.HubConnection.Listing;
import io.flowcut.activities.models.hub.HubConnection.RemoteFile;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Models of the Hugging Face hub, kept in the cache that all tools of the hub share. Thread-safe. */
public final class HuggingFaceHub {
    private static final Logger log = LoggerFactory.getLogger(HuggingFaceHub.class);
    private static final Pattern NAME =
            Pattern.compile("(?!.*(\\.\\.|--))[A-Za-z0-9][A-Za-z0-9._-]*/[A-Za-z0-9][A-Za-z0-9._-]*");

    private final HubOptions options;
    private final HubConnection hub;

    public HuggingFaceHub(HubOptions options) {
        this.options = options;
        hub = new HubConnection(options);
    }

    /** Whether a text can name a model of the hub, such as facebook/dinov2-small. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /**
     * Files of a model. The hub is asked what the revision is now, and for the files that the cache lacks; for nothing at all
     * when the revision is a commit of which all is there.
     *
     * @param revision branch, tag or commit
     * @param files names at the hub, such as config.json; the snapshot leaves out those that the model lacks
     * @throws FlowCutException of type MissingModel when the model is not to be had, Storage when the network or disk fails
     */
    public Snapshot fetch(String model, String revision, List<String> files, Progress progress) {
        if (!isName(model)) {
            throw HubFailure.missing(model, "the hub has no such names; one is facebook/dinov2-small");
        }
        files.forEach(path -> checkPath(model, path));
        checkPath(model, revision);
        HubCache cache = new HubCache(options.cache(), model);
        Request request = new Request(model, revision, List.copyOf(files), cache);
        Optional<String> known = cache.commit(revision);
        if (!options.offline().isEmpty()) {
            return offline(request, known);
        }
        // The card tells the licence when nobody can be asked.
        if (known.equals(Optional.of(revision))
                && cache.knows(revision, files)
                && cache.knows(revision, List.of(Licence.CARD))) {
            return request.cached(revision, "");
        }
        boolean whole = known.isPresent() && cache.knows(known.get(), files);
        Listing listing;
        try {
            listing = hub.list(model, revision, !whole);
        } catch (IOException e) {
            return withoutNetwork(request, known, whole, e);
        }
        return online(request, listing, progress);
    }

    private static void checkPath(String model, String path) {
        if (!HubCache.isPath(path)) {
            throw HubFailure.missing(model, "\"" + path + "\" can be no file or revision of it");
        }
    }

    private record Request(String model, String revision, List<String> files, HubCache cache) {

        Snapshot cached(String commit, String offline) {
            return snapshot(commit, Licence.of(cache.file(commit, Licence.CARD)), offline);
        }

        Snapshot snapshot(String commit, String licence, String offline) {
            return new Snapshot(model, commit, licence, cache.files(commit, files), offline);
        }
    }

    /** What a tool has downloaded without saying what the model lacks is taken as it is. */
    private Snapshot offline(Request request, Optional<String> known) {
        return known.filter(request.cache()::has)
                .map(commit -> request.cached(commit, options.offline()))
                .orElseThrow(() -> HubFailure.missing(
                        request.model(),
                        "revision " + request.revision() + " is not in the cache " + options.cache() + ", and "
                                + options.offline() + " allows no download"));
    }

    private Snapshot withoutNetwork(Request request, Optional<String> known, boolean whole, IOException trouble) {
        String cause = options.endpoint() + " " + HubFailure.reason(trouble);
        if (whole) {
            log.warn("model {}: {}; what the cache has of {} is used", request.model(), cause, request.revision());
            return request.cached(known.orElseThrow(), "");
        }
        throw HubFailure.network(
                request.model(),
                cause + ", and the cache " + options.cache() + " has not all of revision " + request.revision()
                        + (known.isPresent() ? " (HF_HUB_OFFLINE=1 takes what it has)" : ""),
                trouble);
    }

    private Snapshot online(Request request, Listing listing, Progress progress) {
        boolean loaded = false;
        for (String file : request.files()) {
            loaded |= load(request, listing, file, progress);
        }
        if (loaded) {
            load(request, listing, Licence.CARD, Progress.NONE);
        }
        // Last, so that without a network the revision stays what was whole.
        request.cache().name(request.revision(), listing.commit());
        return request.snapshot(listing.commit(), listing.licence(), "");
    }

    /** @return whether the cache lacked the file */
    private boolean load(Request request, Listing listing, String file, Progress progress) {
        HubCache cache = request.cache();
        if (cache.knows(listing.commit(), List.of(file))) {
            return false;
        }
        if (!listing.files().contains(file)) {
            cache.markLack(listing.commit(), file);
            return false;
        }
        RemoteFile remote;
        try {
            remote = hub.find(request.model(), listing.commit(), file);
        } catch (IOException e) {
            throw HubFailure.network(request.model(), options.endpoint() + " " + HubFailure.reason(e), e);
        }
        new BlobDownload(hub, cache, remote, progress).run();
        cache.link(remote.etag(), listing.commit(), file);
        return true;
    }
}
