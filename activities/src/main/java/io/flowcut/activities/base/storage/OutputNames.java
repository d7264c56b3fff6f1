package io.flowcut.activities.base.storage;

/** The names in an output folder. Users and their programs know them. */
public final class OutputNames {
    public static final String ANNOTATIONS = "annotations.json";
    public static final String SEGMENTS = "segments.json";
    /** The manifest of the packed layout, which has neither of these two, and no folder of PNGs. */
    public static final String PACKED = "packed.json";

    /** The tables of the packed layout, a folder of parts each. */
    public static final String MASK_TABLE = "masks.parquet";

    public static final String FRAME_TABLE = "frames.parquet";
    public static final String SEGMENT_TABLE = "segments.parquet";

    public static final String SUMMARY = "run.json";
    public static final String REPORT = "report.html";
    public static final String PREVIEW = "labels.png";
    /** In the folder of a preview: the given labels on their frames. */
    public static final String PROMPTS_SHEET = "prompts.png";
    /** A folder of masks for each video. */
    public static final String MASKS = "masks";
    /** What people corrected, a file for each video. */
    public static final String CHECKED = "checked";

    /** The scale, zones, lines and regions that people drew. */
    public static final String ARENA = "arena.yaml";

    /** What the model of a self-training added and dropped. */
    public static final String COMPARISON = "comparison.json";

    /** Beside it: some frames with the first labels and with those of the model. */
    public static final String COMPARISON_SHEET = "comparison.png";

    /** The parts of the videos that a self-training has labelled, where these are not all. */
    public static final String SAMPLE = "sample.json";

    /** The clips that a selection has chosen, and the table of its scans. */
    public static final String CLIPS = "clips.csv";

    public static final String SCAN_TABLE = "scan.parquet";

    /** In the folder of a dataset: samples of its confirmed, doubtful and refuted pseudo-labels. */
    public static final String PSEUDO_LABELS = "pseudo-labels.png";

    /** The dataset and the training of a model that was learned from a few frames. */
    public static final String LEARNED = "learned";

    /** In that folder: the weights of the round before, which the training started from. */
    public static final String WARM_START = "start";

    /** Files that a person had changed or added where FlowCut had to write. Its numbered folders keep several versions of one file apart. */
    public static final String SET_ASIDE = "set-aside";

    /** In the folder of a training run: the finished models that later runs have replaced. */
    public static final String EARLIER_MODELS = "earlier";

    /** The program's own folder. */
    public static final String OWN = ".flowcut";

    /** Outputs that are not published yet. */
    public static final String STAGING = OWN + "/staging";
    /** The artifact store, where no other one is set. */
    public static final String ARTIFACTS = OWN + "/artifacts";
    /** What the tracking server has to be told. */
    public static final String TRACKING = OWN + "/tracking";
    /** Held while a process of this machine changes the labels or the corrections. */
    public static final String LOCK = OWN + "/lock";
    /** Held while an evaluation adds its metrics to the outbox, since several may run side by side. */
    public static final String EVALUATION_LOCK = OWN + "/evaluation.lock";
    /** What the store knows the run by that wrote the labels. */
    public static final String RUN = OWN + "/run.json";
    /** The id of every video that was ever labelled into the folder. */
    public static final String VIDEO_IDS = OWN + "/videos.jsonl";
    /** What was read of the prompts of the last job, for its run.json. */
    public static final String PROMPTS = OWN + "/prompts.json";
    /** The arena file of the last job that had one, as it was given. */
    public static final String GIVEN_ARENA = OWN + "/arena.yaml";
    /** The SHA-256 of each arena file that a job has copied into the output, one a line. */
    public static final String COPIED_ARENAS = OWN + "/copied-arenas";

    /** The journal. It is there while a writer changes the labels, and has what is needed to finish that after a kill. */
    public static final String PUBLISHING = OWN + "/publishing.json";

    /** What was exported to the folder, a name a line. */
    public static final String EXPORTS = OWN + "/exports";
    /** The records of the files that FlowCut wrote and that are not labels, such as exports, datasets and models. */
    public static final String WRITTEN = OWN + "/written.json";

    /** A folder with the records of the files of the labels. */
    public static final String WRITTEN_LABELS = OWN + "/written";

    /** Exports, datasets and models that are not in their places yet. */
    public static final String DRAFTS = OWN + "/drafts";

    /** The names of the videos whose frames were exported to the folder, one a line. */
    public static final String EXPORTED_VIDEOS = OWN + "/exported-videos";

    /** A file for the job that owns the folder now, and for each that is asking for it. */
    public static final String CLAIMS = OWN + "/claims";

    /** The id of the last job that was to write its labels to the folder. */
    public static final String JOB = OWN + "/job";

    /** That id, and then the other ids of the same labelling, one a line. */
    public static final String JOB_ALIASES = OWN + "/job-aliases";

    /** What a review keeps between its starts: the keys of classes, and the objects that wait for propagation. */
    public static final String REVIEW = OWN + "/review";

    /** In both label outputs of a self-training: the tracks with masks that the other one lacks. */
    public static final String COMPARED = OWN + "/compared.jsonl";

    /** The key of the MLflow run of the self-training whose stages lie in the folder. It begins with the id of that job. */
    public static final String SELF_TRAINING = OWN + "/self-training";

    /** There when the folder is a stage of a self-training, and its artifacts lie in the store of the folder above. */
    public static final String STORE_ABOVE = OWN + "/store-above";

    /** The labels that the model was learned from, as an output of their own. */
    public static final String GIVEN = OWN + "/given";

    /** The corrections that were taken from another output, as they were then. */
    public static final String ADOPTED = OWN + "/adopted";

    /** The mask images that the list of a selection names, where its inputs have none that it could name. */
    public static final String REGIONS = OWN + "/regions";

    private OutputNames() {}

    /** Begins the name of each output folder in which a comparison keeps the predictions of a model. */
    public static final String PREDICTIONS_OF = "predicted-";

    /** The list of the videos that the models of a comparison predict. */
    public static final String COMPARED_VIDEOS = OWN + "/compared-videos.jsonl";
}
