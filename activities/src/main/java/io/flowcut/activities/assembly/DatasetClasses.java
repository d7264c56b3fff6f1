package io.flowcut.activities.assembly;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.filter.FilteringParserDelegate;
import com.fasterxml.jackson.core.filter.JsonPointerBasedFilter;
import com.fasterxml.jackson.core.filter.TokenFilter;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.collection.ClassNumbers;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the numbers of the classes when a dataset is assembled again into the same folder, unless the user lists them. */
final class DatasetClasses {

    private static final Logger LOG = LoggerFactory.getLogger(DatasetClasses.class);

    private DatasetClasses() {}

    /** A copy of the request in which every selection lists all classes with the numbers that they get. */
    static WriteRequest numbered(FileSystem files, WriteRequest request) {
        ClassChoice choice = new ClassChoice(request.config());
        List<String> classes = choice.isGiven()
                ? choice.numbered(request.classes())
                : new ClassNumbers(published(files, request.output()), ClassNumbers.Change.REPLACEMENT)
                        .of(request.classes(), request.classes());
        List<SegmentSelection> selections = request.selections().stream()
                .map(one -> one.withClasses(classes))
                .toList();
        return new WriteRequest(request.name(), selections, request.config(), request.output());
    }

    /** They are read from the head of train.json, since a killed assembly may have left no dataset.json. */
    private static List<String> published(FileSystem files, String output) {
        Location file = Location.of(output).resolve("train.json");
        Optional<InputStream> opened = files.open(file);
        if (opened.isEmpty()) {
            return List.of();
        }
        try (InputStream in = opened.get();
                JsonParser json = new FilteringParserDelegate(
                        Json.COMPACT.createParser(in),
                        new JsonPointerBasedFilter("/categories"),
                        TokenFilter.Inclusion.ONLY_INCLUDE_ALL,
                        /* allowMultipleMatches= */ false)) {
            JsonNode categories = Json.COMPACT
                    .reader()
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(json);
            return categories == null ? List.of() : categories.findValuesAsText("name");
        } catch (JsonProcessingException e) {
            LOG.warn("{} is damaged, so the classes are numbered again: {}", file, e.getOriginalMessage());
            return List.of();
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
