package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/** How many videos a job that appends has added, replaced and kept. The last also counts those that were given again and had not changed. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record AppendedVideos(int added, int replaced, int kept) {}
