package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Map;

/**
 * What run.json says of how one video of a collection was labelled.
 *
 * @param startedAt when the job started that labelled it, ISO 8601 in UTC
 * @param settings those that differed from the defaults, by their keys
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RecordedOrigin(String labelledBy, String startedAt, Map<String, Object> settings) {}
