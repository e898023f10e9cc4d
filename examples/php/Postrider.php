<?php

// The class is in the package clients/php. This file loads it for code that requires its earlier path.

declare(strict_types=1);

require_once __DIR__ . '/../../clients/php/autoload.php';
