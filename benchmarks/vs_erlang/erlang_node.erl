%% A node for `run`, which describes the commands. It sends bare messages, without gen_server.
%% Its entities are a lower bound: a hash, an ETS table and spawn, with no migration or failover.
-module(erlang_node).
-export([main/1]).

-define(ENTITIES, 1000).
-define(STREAM_BATCH, 1000).

main(Peers) -> read_commands(Peers).

read_commands(Peers) ->
    case io:get_line("") of
        eof -> halt();
        Line ->
            io:format("= ~s~n", [command(string:lexemes(Line, " \n"), Peers)]),
            read_commands(Peers)
    end.

command(["serve"], _) -> register(echo, spawn(fun() -> echo(0) end)), "";
command(["find"], [Server]) -> put(echo, erpc:call(Server, erlang, whereis, [echo])), "";
command(["host", Replicas], Peers) ->
    Replica = case Replicas of "0" -> none; "1" -> {replica, lists:last(Peers)} end,
    Options = [{message_queue_data, off_heap}],
    register(region, spawn_opt(fun() -> region(ets:new(entities, []), Replica) end, Options)),
    register(replica, spawn_opt(fun() -> replica(ets:new(states, [])) end, Options)),
    "";
command(["use"], _) -> "";
command(["load", Kind | Numbers], Peers) ->
    [Milliseconds, InFlightOrPort, Bytes, Timeout] = [list_to_integer(N) || N <- Numbers],
    Send = sender(Kind, Bytes, get(echo), list_to_tuple(Peers), Timeout),
    Begin = erlang:monotonic_time(microsecond),
    Deadline = Begin + 1000 * Milliseconds,
    {_, Monitor} = spawn_monitor(fun() -> exit({done, load(Kind, Send, InFlightOrPort, Deadline)}) end),
    {done, Completed} = receive {'DOWN', Monitor, _, _, Reason} -> Reason end,
    io_lib:format("~b ~b", [Completed, erlang:monotonic_time(microsecond) - Begin]).

%% -- the requester ------------------------------------------------------------------------------

%% Returns a function that sends the request with a number. A response is {Timer, Messages, Value}.
sender("stream", Bytes, Echo, _, _) ->
    Text = binary:copy(<<"x">>, Bytes),
    fun(_) -> send_batch(Echo, Text, ?STREAM_BATCH), Echo ! {get, self()} end;
sender("entities", Bytes, _, Hosts, _) ->
    Text = binary:copy(<<"x">>, Bytes),
    fun(Number) ->
        Id = Number * 7919 rem ?ENTITIES,
        {region, element(erlang:phash2(Id, tuple_size(Hosts)) + 1, Hosts)} ! {Id, self(), Text}
    end;
sender(Kind, Bytes, Echo, _, Timeout) ->
    Value = case Kind of
                "doubles" -> erlang:make_tuple(Bytes div 8, 1.5);
                _ -> binary:copy(<<"x">>, Bytes)
            end,
    fun(_) -> Echo ! {request, self(), start_timer(Timeout), Value} end.

send_batch(_, _, 0) -> ok;
send_batch(Echo, Text, Left) -> Echo ! {put, Text}, send_batch(Echo, Text, Left - 1).

start_timer(0) -> none;
start_timer(Timeout) -> erlang:send_after(Timeout, self(), timeout).

cancel_timer(none) -> ok;
cancel_timer(Timer) -> erlang:cancel_timer(Timer, [{async, true}, {info, false}]).

is_before(Deadline) -> erlang:monotonic_time(microsecond) < Deadline.

load("paced", Send, Port, Deadline) ->
    {ok, Socket} = gen_udp:open(Port, [binary, {ip, {127, 0, 0, 1}}]),
    Completed = follow_pacer(Send, Deadline, 0),
    gen_udp:close(Socket),
    Completed;
load(_, Send, InFlight, Deadline) ->
    lists:foreach(Send, lists:seq(1, InFlight)),
    keep_in_flight(Send, InFlight, InFlight, Deadline, 0).

keep_in_flight(_, _, 0, _, Completed) -> Completed;
keep_in_flight(Send, Sent, InFlight, Deadline, Completed) ->
    {Timer, Messages, _} = receive Response -> Response end,
    cancel_timer(Timer),
    Left = case is_before(Deadline) of
               true -> Send(Sent + 1), InFlight;
               false -> InFlight - 1
           end,
    keep_in_flight(Send, Sent + 1, Left, Deadline, Completed + Messages).

follow_pacer(Send, Deadline, Completed) ->
    receive
        {none, 1, _} -> follow_pacer(Send, Deadline, Completed + 1);
        {udp, _, _, _, _} ->
            case is_before(Deadline) of
                true -> Send(0), follow_pacer(Send, Deadline, Completed);
                false -> Completed
            end
    end.

%% -- the receivers ------------------------------------------------------------------------------

echo(Received) ->
    receive
        {request, From, Timer, Value} -> From ! {Timer, 1, response_to(Value)}, echo(Received);
        {put, _} -> echo(Received + 1);
        {get, From} -> From ! {none, Received, ok}, echo(0)
    end.

response_to(Value) when is_tuple(Value) -> tuple_size(Value);
response_to(Value) when byte_size(Value) > 1000 -> byte_size(Value);
response_to(Value) -> Value.

region(Entities, Replica) ->
    {Id, _, _} = Request = receive Message -> Message end,
    case ets:lookup(Entities, Id) of
        [{_, Entity}] -> Entity ! Request;
        [] ->
            Entity = spawn(fun() -> entity(Replica, {0, <<>>}) end),
            ets:insert(Entities, {Id, Entity}),
            Entity ! Request
    end,
    region(Entities, Replica).

entity(Replica, {Requests, _}) ->
    receive
        {Id, From, Text} ->
            State = {Requests + 1, Text},
            replicate(Replica, Id, State),
            From ! {none, 1, Requests + 1},
            entity(Replica, State)
    end.

replicate(none, _, _) -> ok;
replicate(Replica, Id, State) -> Replica ! {self(), Id, State}, receive replicated -> ok end.

replica(States) ->
    receive {From, Id, State} -> ets:insert(States, {Id, State}), From ! replicated end,
    replica(States).
