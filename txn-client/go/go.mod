module meridian.dev/meridian

go 1.19
