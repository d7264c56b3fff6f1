package io.flowcut.activities.doubts;

import com.google.common.base.CaseFormat;

/** Why labels are doubted. */
enum Cause {
    NO_TRACKS,
    FEWER_THAN_COUNT,
    UNEXPLAINED_CHANGE,
    SHORT_TRACKS,
    MOTIONLESS_TRACKS,
    LOW_SCORES,
    UNSTEADY_MASKS;

    /** Its name in run.json and MLflow, such as {@code noTracks}. */
    String key() {
        return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
    }
}
