package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.worker.review.Suspects.Suspect;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;

/** The places of a video that a person steps through: FlowCut's doubts, then the likely faults of tracks, then the contacts between objects. */
final class Checklist {
    private static final Place WHOLE_FRAME = new Place(0, 0, 1, 1);

    private Checklist() {}

    static List<Suspect> of(OpenVideo video, ArtifactStore store) {
        VideoInfo info = video.info();
        List<FrameRange> complete = video.checked().complete();
        List<Suspect> places = new ArrayList<>();
        VideoInfo corrected = info.withDoubts(Doubts.afterChange(info, video.found(), video.tracks(), store));
        for (Doubt doubt : Doubts.outside(corrected, complete)) {
            for (FrameRange range : doubt.frames()) {
                int last = range.end() - 1;
                String why = frames(range.first(), last) + ": " + doubt.message() + ". " + doubt.advice() + ".";
                int middle = (range.first() + last) / 2;
                places.add(new Suspect("doubt", middle, List.of(), WHOLE_FRAME, why, doubt.severity(), null));
            }
        }
        places.addAll(video.suspects());
        for (Contacts.Contact contact : Contacts.of(info.labelled(), video.tracks(), complete)) {
            List<Integer> tracks = contact.tracks();
            String why = "tracks " + tracks.get(0) + " and " + tracks.get(1) + " touch in "
                    + frames(contact.first(), contact.last());
            Place place = Place.of(contact.box(), info.width(), info.height());
            places.add(new Suspect("contact", contact.first(), tracks, place, why, 0, null));
        }
        return places;
    }

    private static String frames(int first, int last) {
        return first == last ? "frame " + first : "frames " + first + " to " + last;
    }
}
