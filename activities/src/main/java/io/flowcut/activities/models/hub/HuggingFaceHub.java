package io.flowcut.activities.models.hub;

import com.google.common.collect.Iterables;
import io.flowcut.activities.models.hub.HubConnection.Listing;
import io.flowcut.activities.models.hub.HubConnection.RemoteFile;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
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
            throw HubFailure.missing(
                    model, "not a valid model name for the hub; expected a name such as facebook/dinov2-small");
        }
        for (String path : Iterables.concat(files, List.of(revision))) {
            if (!HubCache.isPath(path)) {
                throw HubFailure.missing(model, "\"" + path + "\" is not a valid file name or revision");
            }
        }
        HubCache cache = new HubCache(options.cache(), model);
        Optional<String> known = cache.commit(revision);
        Function<String, Snapshot> cached = commit -> {
            String licence = Licence.of(cache.file(commit, Licence.CARD));
            return new Snapshot(model, commit, licence, cache.files(commit, files), options.offline());
        };
        if (!options.offline().isEmpty()) {
            String cause = "revision " + revision + " is not in the cache " + options.cache() + ", and "
                    + options.offline() + " allows no download";
            // What a tool has downloaded without saying what the model lacks is taken as it is.
            return known.filter(cache::has).map(cached).orElseThrow(() -> HubFailure.missing(model, cause));
        }
        boolean whole = known.isPresent() && cache.knows(known.get(), files);
        // The card tells the licence when nobody can be asked.
        if (whole && known.get().equals(revision) && cache.knows(revision, List.of(Licence.CARD))) {
            return cached.apply(revision);
        }
        Listing listing;
        try {
            listing = hub.list(model, revision, !whole);
        } catch (IOException e) {
            String cause = options.endpoint() + " " + HubFailure.reason(e);
            if (whole) {
                log.warn("model {}: {}; what the cache has of {} is used", model, cause, revision);
                return cached.apply(known.get());
            }
            cause += ", and the cache " + options.cache() + " has only part of revision " + revision;
            throw HubFailure.storage(
                    model, cause + (known.isPresent() ? " (HF_HUB_OFFLINE=1 uses the cached files)" : ""), e);
        }
        boolean loaded = false;
        for (String file : files) {
            loaded |= load(model, cache, listing, file, progress);
        }
        if (loaded) {
            load(model, cache, listing, Licence.CARD, Progress.NONE);
        }
        // Last, so that without a network the revision stays what was whole.
        cache.name(revision, listing.commit());
        return new Snapshot(model, listing.commit(), listing.licence(), cache.files(listing.commit(), files), "");
    }

    /** @return whether the cache lacked the file */
    private boolean load(String model, HubCache cache, Listing listing, String file, Progress progress) {
        if (cache.knows(listing.commit(), List.of(file))) {
            return false;
        }
        if (!listing.files().contains(file)) {
            cache.markLack(listing.commit(), file);
            return false;
        }
        try {
            RemoteFile remote = hub.find(model, listing.commit(), file);
            new BlobDownload(hub, cache, remote, progress).run();
            cache.link(remote.etag(), listing.commit(), file);
            return true;
        } catch (IOException e) {
            throw HubFailure.storage(model, options.endpoint() + " " + HubFailure.reason(e), e);
        }
    }
}
