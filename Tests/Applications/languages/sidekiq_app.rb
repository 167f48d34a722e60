# Sidekiq loads this file for its job; run by itself, it is the driver. NO_RETRY keeps redis-rb from repeating commands.
require "json"
require "sidekiq"

Sidekiq.redis = {url: "redis://redis", **(ENV["NO_RETRY"] ? {reconnect_attempts: 0} : {})}

class Work
  include Sidekiq::Worker
  REPORTS = File.open(ENV.fetch("ORRERY_JOBS"), "a")

  def perform(job, work_ms)
    REPORTS.syswrite("start #{job}\n")
    sleep work_ms / 1000.0
    REPORTS.syswrite("done #{job}\n")
  end
end

def answer(request)
  Work.perform_async(request["job"], request["work_ms"]) if request["type"] == "submit"
  {type: "#{request["type"]}_ok"}
rescue => error
  {type: "error", code: 13, text: error.inspect}
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  $stdin.each_line do |line|
    message = JSON.parse(line)
    reply = answer(message["body"]).merge(in_reply_to: message["body"]["msg_id"])
    puts JSON.generate(src: message["dest"], dest: message["src"], body: reply)
  end
end
