package io.flowcut.worker.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "predict",
        customSynopsis = "flowcut predict INPUT... -m=MODEL -o=DIR [OPTIONS]",
        description = {
            "Label videos with your own model.",
            "",
            "Runs the model, and links its instances into tracks. The tracks have classes if the model was trained"
                    + " with classes. This is the same as flowcut label with --set prediction.model=MODEL, and writes the same"
                    + " files. flowcut submit also accepts that setting."
        },
        footer = {
            "",
            "flowcut label --help lists the models that some options need.",
            "",
            "Examples:",
            "  flowcut predict clip.mp4 --model out/training/model --out out/predicted",
            "  flowcut predict videos/ --model out/model --out out/all --set prediction.minScore=0.5",
            "  flowcut predict videos/ --model models:/flowcut@champion --out out/all",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."
        })
final class PredictCommand extends LabelCommand {
    @Option(
            names = {"-m", "--model"},
            paramLabel = "MODEL",
            required = true,
            description =
                    "The model: a folder that flowcut train wrote, s3://bucket/prefix, a .py, .onnx or .pt file, a name in the model cache, or"
                            + " models:/NAME@ALIAS, models:/NAME/VERSION or models:/NAME/latest in MLflow's registry.")
    private String model;

    @Override
    List<String> settings() {
        return List.of("prediction.model=" + MethodOptions.forAllWorkers(model));
    }
}
