%% One replica of a Mnesia table with disc_copies. benchmarks/vs_mnesia/run describes the commands.
-module(mnesia_node).
-export([main/1]).

main([Seed]) ->
    logger:set_primary_config(level, error), % Mnesia warns that its log grows quickly.
    serve(Seed).

serve(Seed) ->
    case io:fread("", "~a ~d ~d ~d") of
        {ok, [Command, First, Count, Bytes]} ->
            io:format("= ~b~n", [run(Command, Seed, First, Count, Bytes)]),
            serve(Seed);
        _ ->
            halt()
    end.

key(Number) ->
    Digits = integer_to_binary(Number),
    <<(binary:copy(<<"0">>, 22 - byte_size(Digits)))/binary, Digits/binary>>.

run(join, Seed, _, _, _) when Seed =:= node() ->
    ok = mnesia:create_schema([node()]),
    ok = mnesia:start(),
    {atomic, ok} = mnesia:create_table(rows, [{disc_copies, [node()]}]),
    0;
run(join, Seed, _, _, _) ->
    ok = mnesia:start(),
    {ok, _} = mnesia:change_config(extra_db_nodes, [Seed]),
    {atomic, ok} = mnesia:change_table_copy_type(schema, node(), disc_copies),
    {atomic, ok} = mnesia:add_table_copy(rows, node(), disc_copies),
    ok = mnesia:wait_for_tables([rows], infinity),
    0;
run(write, _, First, Count, Bytes) ->
    write(First, First + Count, binary:copy(<<"v">>, Bytes)),
    0;
run(store, _, _, _, _) ->
    %% Each replica applies the writes of this process in order, so this one comes last.
    ok = mnesia:sync_dirty(fun() -> mnesia:write({rows, {last, node()}, <<>>}) end),
    {Results, []} = rpc:multicall(mnesia:table_info(rows, disc_copies), mnesia, sync_log, []),
    [ok] = lists:usort(Results),
    0;
run(read, _, First, Count, Bytes) ->
    read(First, First + Count, Bytes, 0);
run(ping, _, _, _, _) ->
    0.

write(End, End, _) ->
    ok;
write(Number, End, Value) ->
    ok = mnesia:dirty_write({rows, key(Number), Value}),
    write(Number + 1, End, Value).

read(End, End, _, Found) ->
    Found;
read(Number, End, Bytes, Found) ->
    case mnesia:dirty_read(rows, key(Number)) of
        [{rows, _, <<_:Bytes/binary>>}] -> read(Number + 1, End, Bytes, Found + 1);
        _ -> read(Number + 1, End, Bytes, Found)
    end.
