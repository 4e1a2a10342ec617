<?php

declare(strict_types=1);

// Replaces a script of the PHP package. Loads every class, and prints each type that the code names but cannot load.
// Arguments: the package's source files

// The types that a file names, fully qualified. A name counts as a type if it is capitalized and has both cases.
$typesIn = static function (string $source): array {
    $namespace = preg_match('/^namespace (.*);/m', $source, $found) ? $found[1] : '';
    preg_match_all('/^use (\S*?(\w+))(?: as (\w+))?;/m', $source, $imports, PREG_SET_ORDER);
    $aliases = [];
    foreach ($imports as $import) {
        $aliases[$import[3] ?? $import[2]] = $import[1];
    }
    $types = array_values($aliases);
    foreach (PhpToken::tokenize(preg_replace('/^(use|namespace) .*/m', '', $source)) as $token) {
        if ($token->is(T_STRING) && preg_match('/^[A-Z].*[a-z]/', $token->text)) {
            $types[] = $aliases[$token->text] ?? "$namespace\\$token->text";
        }
    }
    return array_unique($types);
};

foreach (array_slice($_SERVER['argv'], 1) as $file) {
    foreach ($typesIn(file_get_contents($file)) as $type) {
        if (!class_exists($type) && !interface_exists($type)) {
            echo basename($file), ": $type\n";
        }
    }
}
