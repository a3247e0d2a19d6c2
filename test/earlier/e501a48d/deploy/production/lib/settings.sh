# Written by `aeron target add`, which keeps this file once you edit it. (adc8fb2d)
NAME='tickets-production'
# How long a process may take to become ready.
WAIT_SECONDS=600
