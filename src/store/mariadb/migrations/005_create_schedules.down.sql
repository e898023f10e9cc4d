-- The step has created nothing.
DO 0;
