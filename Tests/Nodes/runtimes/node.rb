$stdout.sync = true
$stdin.each_line do |line|
  Thread.new do
    sleep 0.05 if line.include?('"echo"')
    $stdout.write(line.sub(/"src"(.*?)"dest"(.*?"type":"\w+)/, '"dest"\1"src"\2_ok').sub('"msg_id"', '"in_reply_to"'))
  end
end
