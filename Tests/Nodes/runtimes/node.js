require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const reply = line.replace(/"src"(.*?)"dest"(.*?"type":"\w+)/, '"dest"$1"src"$2_ok');
  setTimeout(() => console.log(reply.replace('"msg_id"', '"in_reply_to"')), line.includes('"echo"') ? 50 : 0);
});
