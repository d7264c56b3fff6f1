package io.flowcut.activities.formats.labels;

/** The formats that FlowCut reads. In lower case, a constant is the word that chooses it. */
public enum LabelFormat {
    COCO("COCO JSON"),
    YTVIS("YouTube-VIS JSON"),
    CVAT("CVAT XML"),
    MOT("MOTChallenge text"),
    YOLO("YOLO labels"),
    LABELME("LabelMe"),
    VOC("Pascal VOC"),
    PNG("PNG masks"),
    TIFF("TIFF label images"),
    IMAGEJ("ImageJ ROIs"),
    PACKED("packed labels");

    /** Completes "expected ...". */
    static final String ALL =
            "MOTChallenge text, a YOLO folder, COCO or YouTube-VIS JSON, CVAT XML, LabelMe, Pascal VOC, ImageJ ROIs, or PNG or TIFF masks";

    private final String title;

    LabelFormat(String title) {
        this.title = title;
    }

    /** What people call it. */
    public String title() {
        return title;
    }
}
