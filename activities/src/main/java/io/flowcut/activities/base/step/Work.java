package io.flowcut.activities.base.step;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * How far a long step is with what it does at the moment.
 *
 * @param what is counted, such as {@code frames decoded}
 * @param total 0 where it is not known
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Work(String what, long done, long total) {
    /** Such as "120 of 400 frames decoded". A total that has proved too small is left out. */
    public String inWords() {
        if (total > 0 && total >= done) {
            return done + " of " + total + " " + what;
        }
        // The noun is a plural, which cannot follow a 1.
        return done == 1 ? what + ": 1" : done + " " + what;
    }
}
