<?php

declare(strict_types=1);

// Loads the package in a project without Composer.
spl_autoload_register(static function (string $class): void {
    $file = __DIR__ . '/' . strtr($class, ['Postrider\\' => 'src/', '\\' => '/']) . '.php';
    if (explode('\\', $class)[0] === 'Postrider' && is_file($file)) {
        require $file;
    }
});
