"""The broker's process ends with its cluster or its test, and never makes a call hang."""

import os
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import samsa
from samsa import Kafka
from support import SECONDS_MAX, is_running, read_line, start_script, wait_until


@pytest.fixture(autouse=True)
def temporary(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The brokers' temporary directory, so that one that a test kills leaves nothing elsewhere."""
    tempfile.gettempdir()
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    return tmp_path


def test_leaving_the_block_ends_the_process_and_deletes_its_files(temporary: Path) -> None:
    with samsa.start_kafka(tls="mutual") as kafka:
        kafka.client_config()
        assert os.listdir(temporary) != []
    assert not is_running(kafka.pid)
    assert os.listdir(temporary) == []
    kafka.close()
    with pytest.raises(samsa.SamsaError, match="the cluster is closed"):
        kafka.read("orders")


def test_a_failed_start_leaves_no_process_or_pipe(temporary: Path) -> None:
    code = """
        import os, threading, samsa
        before = os.listdir("/dev/fd")
        try:
            samsa.start_kafka(topics={"not a name": 1})
        except samsa.SamsaError:
            for thread in threading.enumerate()[1:]:
                thread.join()
            assert os.listdir("/dev/fd") == before
            os.wait()
    """
    with start_script(code, temporary) as script:
        assert "No child processes" in script.communicate(timeout=SECONDS_MAX)[1]
    assert os.listdir(temporary) == []


def test_close_ends_a_call_in_another_thread(kafka: Kafka) -> None:
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(kafka.read, "never", count=1, timeout=600)
        wait_until(waiting.running)
        kafka.close()
        error = waiting.exception(SECONDS_MAX)
    assert isinstance(error, samsa.SamsaError)
    assert error.code == "TESTING_STOPPED"


@pytest.mark.kafka(log_level="info")
def test_calls_raise_with_the_status_and_stderr_of_a_dead_process(kafka: Kafka) -> None:
    with ThreadPoolExecutor() as pool, kafka.delay("Fetch", 1):
        waiting = pool.submit(kafka.read, "never", count=1, timeout=600)
        wait_until(waiting.running)
        os.kill(kafka.pid, signal.SIGKILL)
        assert isinstance(waiting.exception(SECONDS_MAX), samsa.ProcessError)
    with pytest.raises(samsa.ProcessError, match="was killed by signal 9") as caught:
        kafka.create_topic("orders")
    assert caught.value.exit_status == -signal.SIGKILL
    assert caught.value.stderr != ""
    assert caught.value.stderr in str(caught.value)


def test_a_frozen_process_is_killed_but_a_long_wait_is_not(
    kafka: Kafka, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("samsa._process.SILENCE_SECONDS_MAX", 5)
    with pytest.raises(samsa.WaitTimeoutError):
        kafka.read("never", count=1, timeout=8)
    os.kill(kafka.pid, signal.SIGSTOP)
    with pytest.raises(samsa.ProcessError, match="did not respond for 5 seconds"):
        kafka.produce("orders", b"more than a pipe holds" * 50_000)
    assert not is_running(kafka.pid)


def test_a_forgotten_cluster_ends_with_the_interpreter(temporary: Path) -> None:
    code = """
        import gc, socket, samsa
        kafka = samsa.start_kafka()
        print(kafka.pid)
        host, port = kafka.bootstrap_servers.split(":")
        del kafka
        gc.collect()
        socket.create_connection((host, int(port))).close()
    """
    with start_script(code, temporary) as script:
        pid, errors = script.communicate(timeout=SECONDS_MAX)
    assert (script.returncode, errors) == (0, "")
    assert not is_running(int(pid))
    assert os.listdir(temporary) == []


def test_ctrl_c_interrupts_a_wait_and_spares_the_broker_for_the_teardown(temporary: Path) -> None:
    code = """
        import signal, samsa
        signal.signal(signal.SIGINT, signal.default_int_handler)
        with samsa.start_kafka(topics={"orders": 1}) as kafka:
            try:
                print(kafka.pid)
                kafka.read("never", count=1, timeout=600)
            finally:
                print(kafka.produce("orders", "teardown"))
    """
    with start_script(code, temporary) as script:
        pid = int(read_line(script))
        os.killpg(script.pid, signal.SIGINT)
        output, errors = script.communicate(timeout=SECONDS_MAX)
    assert output == "[Position(partition=0, offset=0)]\n"
    assert errors.endswith("KeyboardInterrupt\n")
    assert not is_running(pid)
    assert os.listdir(temporary) == []


@pytest.mark.parametrize("target", ["the process", "its group"])
def test_a_killed_test_leaves_no_broker_and_no_files(target: str, temporary: Path) -> None:
    code = """
        import os, sys, samsa
        kafka = samsa.start_kafka(brokers=3, topics={"orders": 3})
        if os.fork() == 0:
            print(kafka.pid)
        sys.stdin.read()
    """
    with start_script(code, temporary) as script:
        pid = int(read_line(script))
        assert os.listdir(temporary) != []
        # Unless the whole group is killed, the forked child runs until the end of this block.
        (os.kill if target == "the process" else os.killpg)(script.pid, signal.SIGKILL)
        wait_until(lambda: not is_running(pid))
        assert os.listdir(temporary) == []


def test_a_forked_child_neither_ends_the_cluster_nor_delays_its_end(temporary: Path) -> None:
    code = """
        import multiprocessing, os, signal, sys, warnings, samsa
        warnings.simplefilter("ignore", DeprecationWarning)
        with samsa.start_kafka(topics={"orders": 1}) as kafka:
            if os.fork() == 0:
                try:
                    kafka.read("orders")
                except samsa.SamsaError as error:
                    print(error)
                with samsa.start_kafka() as own:
                    own.create_topic("own")
                sys.exit()
            assert os.wait()[1] == 0
            kafka.produce("orders", "still running")
            multiprocessing.get_context("fork").Process(target=signal.pause, daemon=True).start()
        print(kafka._process._child.returncode)
    """
    with start_script(code, temporary) as script:
        output, errors = script.communicate(timeout=SECONDS_MAX)
    assert errors == ""
    assert "which started the cluster, can control it" in output
    assert output.endswith("\n0\n")
    assert os.listdir(temporary) == []


def test_the_users_node_options_do_not_reach_the_broker(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NODE_OPTIONS", "--require=a-module-of-another-project")
    samsa.start_kafka().close()
