#!/usr/bin/env escript
main(_) ->
    Line = io:get_line(""),
    spawn(fun() ->
        string:find(Line, "\"echo\"") =:= nomatch orelse timer:sleep(50),
        Swapped = re:replace(Line, "\"src\"(.*?)\"dest\"(.*?\"type\":\"\\w+)", "\"dest\"\\1\"src\"\\2_ok"),
        io:put_chars(re:replace(Swapped, "\"msg_id\"", "\"in_reply_to\""))
    end),
    main([]).
