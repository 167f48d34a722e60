FROM python:3.11-slim
RUN pip install confluent-kafka psycopg2-binary
WORKDIR /app
COPY consumer.py .
