import asyncio
import re
import sys


async def main():
    while line := await asyncio.to_thread(sys.stdin.readline):
        if '"echo"' in line:
            await asyncio.sleep(0.05)
        line = re.sub(r'"src"(.*?)"dest"(.*?"type":"\w+)', r'"dest"\1"src"\2_ok', line)
        print(line.replace('"msg_id"', '"in_reply_to"'), end="", flush=True)


asyncio.run(main())
