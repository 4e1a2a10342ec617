package io.github.indexercoordinator.config.yaml;

import java.util.List;
import java.util.Map;

/** A value as written, before its key gives it a type. */
public sealed interface Given {
    Place place();

    record Scalar(Place place, String text) implements Given {}

    record Items(Place place, List<String> items) implements Given {}

    record Entries(Place place, Map<String, String> entries) implements Given {}

    /** A list that contains lists or maps. */
    record Sequence(Place place, List<Given> items) implements Given {}

    /** A map whose values may be lists or maps. Its keys are in lower case. */
    record Mapping(Place place, Map<String, Given> entries) implements Given {}
}
