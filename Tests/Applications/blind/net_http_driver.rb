# A driver for `set` that keeps its elements in an outside API. CHECK_LENGTH makes a short body an error.
require "json"
require "net/http"

ELEMENTS = URI("https://api.example.com/elements")

def read
  response = Net::HTTP.get_response(ELEMENTS).tap(&:value)
  if response.body.bytesize < response.content_length.to_i
    raise EOFError if ENV["CHECK_LENGTH"]
    warn "a success is shorter than its Content-Length"
  end
  response.body.lines.map(&:to_i)
end

def answer(request)
  return {type: "read_ok", value: read} if request["type"] == "read"
  Net::HTTP.post(ELEMENTS, request["element"].to_s, "Content-Type" => "text/plain").value if request["type"] == "add"
  {type: "#{request["type"]}_ok"}
rescue => error
  {type: "error", code: 13, text: error.inspect}
end

$stdout.sync = true
$stdin.each_line do |line|
  message = JSON.parse(line)
  reply = answer(message["body"]).merge(in_reply_to: message["body"]["msg_id"])
  puts JSON.generate(src: message["dest"], dest: message["src"], body: reply)
end
