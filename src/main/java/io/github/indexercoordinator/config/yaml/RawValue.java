package io.github.indexercoordinator.config.yaml;

import java.util.List;
import java.util.Map;

/** A value as written, before its key gives it a type. */
public sealed interface RawValue {
    Place place();

    record Scalar(Place place, String text) implements RawValue {}

    record Items(Place place, List<String> items) implements RawValue {}

    record Entries(Place place, Map<String, String> entries) implements RawValue {}

    /** A list that contains lists or maps. */
    record Sequence(Place place, List<RawValue> items) implements RawValue {}

    /** A map whose values may be lists or maps. Its keys are in lower case. */
    record Mapping(Place place, Map<String, RawValue> entries) implements RawValue {}
}
