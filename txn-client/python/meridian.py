"""Another name for `meridian_client`.

The distribution google-meridian installs a package `meridian`. This is a module, so that the two
share no file. Where both are installed, the name belongs to that package.
"""

import sys

from meridian_client import *  # noqa: F403
from meridian_client import __all__  # noqa: F401

# Pickles of release 0.4.0 name these modules.
for _name in "_data", "_errors", "_lease", "_watch":
    sys.modules[f"meridian.{_name}"] = sys.modules[f"meridian_client.{_name}"]
